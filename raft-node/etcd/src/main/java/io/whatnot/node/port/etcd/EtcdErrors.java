package io.whatnot.node.port.etcd;

import static io.whatnot.node.port.etcd.call.EtcdError.ofEtcd;

import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.model.KeyResult.Problem;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Keyed;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.node.port.etcd.call.EtcdError;

/** etcd's errors, and which of them stands for each of our refusals. Clients compare the whole text. */
final class EtcdErrors {
    static final EtcdError EMPTY_KEY = ofEtcd(Code.INVALID_ARGUMENT, "key is not provided");
    static final EtcdError KEY_NOT_FOUND = ofEtcd(Code.INVALID_ARGUMENT, "key not found");
    static final EtcdError VALUE_PROVIDED = ofEtcd(Code.INVALID_ARGUMENT, "value is provided");
    static final EtcdError LEASE_PROVIDED = ofEtcd(Code.INVALID_ARGUMENT, "lease is provided");
    static final EtcdError TOO_MANY_OPERATIONS = ofEtcd(Code.INVALID_ARGUMENT, "too many operations in txn request");
    static final EtcdError DUPLICATE_KEY = ofEtcd(Code.INVALID_ARGUMENT, "duplicate key given in txn request");
    static final EtcdError INVALID_SORT = ofEtcd(Code.INVALID_ARGUMENT, "invalid sort option");
    static final EtcdError TOO_LARGE = ofEtcd(Code.INVALID_ARGUMENT, "request is too large");
    static final EtcdError COMPACTED = ofEtcd(Code.OUT_OF_RANGE, "mvcc: required revision has been compacted");
    static final EtcdError FUTURE_REVISION = ofEtcd(Code.OUT_OF_RANGE, "mvcc: required revision is a future revision");
    static final EtcdError NO_SPACE = ofEtcd(Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded");

    static final EtcdError LEASE_NOT_FOUND = ofEtcd(Code.NOT_FOUND, "requested lease not found");
    static final EtcdError LEASE_EXISTS = ofEtcd(Code.FAILED_PRECONDITION, "lease already exists");
    static final EtcdError TTL_TOO_LARGE = ofEtcd(Code.OUT_OF_RANGE, "too large lease TTL");

    static final EtcdError TIMED_OUT = ofEtcd(Code.UNAVAILABLE, "request timed out");

    static final EtcdError PERMISSION_DENIED = ofEtcd(Code.PERMISSION_DENIED, "permission denied");
    static final EtcdError AUTH_NOT_ENABLED = ofEtcd(Code.FAILED_PRECONDITION, "authentication is not enabled");
    static final EtcdError AUTH_FAILED =
            ofEtcd(Code.INVALID_ARGUMENT, "authentication failed, invalid user ID or password");

    // etcd's Lock and Election services give none of their errors a code.
    static final EtcdError SESSION_EXPIRED = new EtcdError(Code.UNKNOWN, "mutex: session is expired");
    static final EtcdError NOT_ELECTED = new EtcdError(Code.UNKNOWN, "election: not leader");
    static final EtcdError NOBODY_ELECTED = new EtcdError(Code.UNKNOWN, "election: no leader");
    static final EtcdError NO_LEADER_KEY = new EtcdError(Code.UNKNOWN, "\"leader\" field must be provided");

    private EtcdErrors() {}

    /** Whether a request has done what it asks for. Otherwise {@link #of} gives its error. */
    static boolean isSuccess(Result result) {
        return result instanceof Keyed keyed && !(keyed.result() instanceof Problem);
    }

    static EtcdError of(Result failure) {
        return failure instanceof Refused refused ? of(refused) : of((Problem) ((Keyed) failure).result());
    }

    /** Like {@link #of}, for the Lock and Election services. Refusals keep their code, so that clients know what to retry. */
    static EtcdError ofQueue(Result failure) {
        return failure instanceof Refused refused ? of(refused) : withoutCode(of(failure));
    }

    static EtcdError withoutCode(EtcdError error) {
        return new EtcdError(Code.UNKNOWN, error.text());
    }

    private static EtcdError of(Problem problem) {
        return switch (problem) {
            case NO_SUCH_KEY -> KEY_NOT_FOUND;
            case NO_SUCH_LEASE -> LEASE_NOT_FOUND;
            case LEASE_EXISTS -> LEASE_EXISTS;
            case COMPACTED -> COMPACTED;
            case FUTURE_REVISION -> FUTURE_REVISION;
            case DUPLICATE_KEY -> DUPLICATE_KEY;
            case NO_SPACE -> NO_SPACE;
        };
    }

    private static EtcdError of(Refused refused) {
        String text = refused.message();
        return switch (refused.code()) {
            case TIMEOUT -> TIMED_OUT;
            case UNAVAILABLE ->
                KeyService.isNoLeader(refused) ? EtcdError.NO_LEADER : new EtcdError(Code.UNAVAILABLE, text);
            case RECOVERING, UNSUPPORTED, NO_SUCH_NAMESPACE -> new EtcdError(Code.UNAVAILABLE, text);
            case RATE_LIMITED -> EtcdError.TOO_MANY_REQUESTS;
            case UNAUTHENTICATED -> EtcdError.INVALID_AUTH_TOKEN;
            case PERMISSION_DENIED -> PERMISSION_DENIED;
            case LOCKED -> new EtcdError(Code.FAILED_PRECONDITION, text);
            case RESOURCE_EXHAUSTED -> new EtcdError(Code.RESOURCE_EXHAUSTED, text);
            case INVALID_ARGUMENT, INVALID_PATH -> new EtcdError(Code.INVALID_ARGUMENT, text);
            case COMPACTED -> COMPACTED;
            default -> new EtcdError(Code.INTERNAL, text);
        };
    }
}
