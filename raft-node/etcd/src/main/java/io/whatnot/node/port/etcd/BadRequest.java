package io.whatnot.node.port.etcd;

import io.whatnot.core.grpc.Code;
import io.whatnot.node.port.etcd.call.EtcdError;

/** A request breaks a rule that the node checks before it runs the request. */
final class BadRequest extends Exception {
    private static final long serialVersionUID = 1;

    private final Code code;

    BadRequest(EtcdError error) {
        super(error.text(), null, false, false);
        this.code = error.code();
    }

    /** For a rule that etcd does not have. */
    BadRequest(String text) {
        this(new EtcdError(Code.INVALID_ARGUMENT, text));
    }

    EtcdError error() {
        return new EtcdError(code, String.valueOf(getMessage()));
    }
}
