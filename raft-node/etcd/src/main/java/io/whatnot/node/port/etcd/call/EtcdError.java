package io.whatnot.node.port.etcd.call;

import io.whatnot.core.grpc.Code;

/**
 * Why a call has failed. Clients compare the whole text, so the constants must stay exactly as etcd words them. Here are
 * those that the transports need.
 */
public record EtcdError(Code code, String text) {
    /** A client that gets this logs in again. */
    public static final EtcdError INVALID_AUTH_TOKEN = ofEtcd(Code.UNAUTHENTICATED, "invalid auth token");

    /** The call has no credentials. A client that has a password logs in. */
    public static final EtcdError USER_NAME_IS_EMPTY = ofEtcd(Code.INVALID_ARGUMENT, "user name is empty");

    public static final EtcdError NO_LEADER = ofEtcd(Code.UNAVAILABLE, "no leader");

    public static final EtcdError TOO_MANY_REQUESTS = ofEtcd(Code.RESOURCE_EXHAUSTED, "too many requests");

    /** An error that etcd has too. The text is without the beginning that all of these share. */
    public static EtcdError ofEtcd(Code code, String text) {
        return new EtcdError(code, "etcdserver: " + text);
    }
}
