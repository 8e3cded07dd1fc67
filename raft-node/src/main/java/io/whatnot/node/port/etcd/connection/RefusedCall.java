package io.whatnot.node.port.etcd.connection;

import io.grpc.Status.Code;
import io.whatnot.node.port.etcd.call.EtcdError;

/** A call or a request that is refused before a method sees it. */
public final class RefusedCall extends Exception {
    private static final long serialVersionUID = 1;

    private final Code code;

    public RefusedCall(Code code, String text) {
        super(text, null, false, false);
        this.code = code;
    }

    RefusedCall(EtcdError error) {
        this(error.code(), error.text());
    }

    public EtcdError error() {
        return new EtcdError(code, String.valueOf(getMessage()));
    }
}
