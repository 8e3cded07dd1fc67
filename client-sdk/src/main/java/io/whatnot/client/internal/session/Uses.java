package io.whatnot.client.internal.session;

import io.whatnot.core.model.Command;
import io.whatnot.core.model.Result.Refused;

/** What commands must know of the uses of cached leases, which the cluster does not see. Called under the client lock. */
public interface Uses {
    /** One attempt to send a command. The uses that it relies on last until {@link #end}. */
    interface Attempt {
        /** The owner to send. */
        String owner();

        /** The command to send. */
        Command command();

        /** Whether the command's own owner may hold the lock that refused it. If so, reveals that owner's uses for a retry. */
        boolean revealIfOwn(Refused refused);

        /** Ends the attempt. If the command may still take effect, no other use of its leases begins. */
        void end(boolean mayStillApply);
    }

    /**
     * Begins an attempt.
     *
     * @throws io.whatnot.client.WhatnotException if the cluster would refuse the command if it saw the uses
     */
    Attempt begin(String owner, Command command, NamedLeases leases);

    /** Releases the idle leases, because a limit is reached. Returns whether that may help. */
    boolean makeRoom();
}
