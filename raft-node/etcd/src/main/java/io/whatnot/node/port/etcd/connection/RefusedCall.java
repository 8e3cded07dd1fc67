package io.whatnot.node.port.etcd.connection;

import io.whatnot.core.grpc.Code;
import io.whatnot.core.grpc.StatusException;
import io.whatnot.node.port.etcd.call.EtcdError;

/** A call or a request that is refused before a method sees it. */
public final class RefusedCall extends StatusException {
    private static final long serialVersionUID = 1;

    public RefusedCall(Code code, String text) {
        super(code, text);
    }

    RefusedCall(EtcdError error) {
        this(error.code(), error.text());
    }

    public EtcdError error() {
        return new EtcdError(status().code(), status().text());
    }
}
