package io.whatnot.client;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Value;

/** The conditions of a {@link TransactionRequest}. The methods throw a PathException for an invalid path. */
public final class Compare {
    private Compare() {}

    /** The element has this value: the same bytes and the same content type. */
    public static Transaction.Compare value(String path, Value value) {
        return new Transaction.Compare.ValueIs(AbsolutePath.parse(path), value);
    }

    /** The element has this version; 0 means that it is not registered. */
    public static Transaction.Compare version(String path, long version) {
        return new Transaction.Compare.VersionIs(AbsolutePath.parse(path), version);
    }

    /** The element's last change was at that revision. */
    public static Transaction.Compare modRevision(String path, Revision revision) {
        return new Transaction.Compare.ModRevisionIs(AbsolutePath.parse(path), revision.value());
    }

    /** The element is registered. */
    public static Transaction.Compare exists(String path) {
        return new Transaction.Compare.Registered(AbsolutePath.parse(path), true);
    }

    /** The element is not registered. */
    public static Transaction.Compare absent(String path) {
        return new Transaction.Compare.Registered(AbsolutePath.parse(path), false);
    }

    /** The lease is held, according to the cluster. */
    public static Transaction.Compare held(LeaseContext lease) {
        return held(lease.id());
    }

    /** The lease with this id is held; it may belong to any session. */
    public static Transaction.Compare held(LeaseId lease) {
        return new Transaction.Compare.Held(lease);
    }
}
