package io.whatnot.node.members.elastic;

import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.StreamFailure.Reason;

/** Why an endpoint gave no answer. */
record Absence(Reason reason, String text) {
    static Absence of(Throwable failure) {
        return new Absence(StreamFailure.reasonOf(failure), Loop.reason(failure));
    }

    /** Whether its certificate shows that an instance of this cluster runs there. */
    boolean showsAnInstance() {
        return reason == Reason.OTHER_SECRET || reason == Reason.OWN_CERTIFICATE_REFUSED;
    }

    /** Whether a program runs there whose TLS does not fit. */
    boolean showsAProgram() {
        return showsAnInstance() || reason == Reason.TLS_DIFFERS;
    }

    @Override
    public String toString() {
        return text;
    }
}
