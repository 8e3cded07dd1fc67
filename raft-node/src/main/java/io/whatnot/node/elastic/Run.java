package io.whatnot.node.elastic;

import io.whatnot.core.platform.Platform;
import io.whatnot.node.raft.elastic.MemberId;

/**
 * A member, and the process that has its id.
 *
 * @param process random; stays when the process draws a new id
 */
record Run(MemberId id, long process, Platform.Identity identity) {
    /** Whether this member is gone for ever, given that another one answers at its endpoint. */
    boolean isSucceededBy(Run other) {
        return !id.equals(other.id)
                && (process == other.process
                        || (!identity.sandbox().isEmpty() && identity.sandbox().equals(other.identity.sandbox())));
    }
}
