package io.whatnot.node.members.elastic.base;

import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.StreamFailure.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Why an endpoint gave no answer that counts.
 *
 * @param ignored the report of an instance that has not shown that it uses this one's directory
 * @param usesOtherTable whether it has looked for this instance there in vain
 */
public record Absence(Reason reason, String text, @Nullable Report ignored, boolean usesOtherTable) {
    /** With keys in the table, an instance that refuses this one has looked for it in another table. */
    public static Absence of(Throwable failure, boolean hasKeys) {
        Reason reason = StreamFailure.reasonOf(failure);
        return new Absence(reason, Loop.reason(failure), null, hasKeys && reason == Reason.OWN_CERTIFICATE_REFUSED);
    }

    /** Whether an instance of this cluster may run there, and only be slow or cut off. */
    public boolean mayBeAlive() {
        return reason != Reason.NOBODY_LISTENS && !usesOtherTable;
    }

    /** Whether its certificate shows that an instance of this cluster runs there. */
    public boolean showsAnInstance() {
        return reason == Reason.OTHER_SECRET
                || reason == Reason.OWN_CERTIFICATE_REFUSED
                || reason == Reason.OWN_CERTIFICATE_UNCHECKED;
    }

    /** Whether a program runs there whose TLS does not fit. */
    public boolean showsAProgram() {
        return showsAnInstance() || reason == Reason.TLS_DIFFERS;
    }

    @Override
    public String toString() {
        return text;
    }
}
