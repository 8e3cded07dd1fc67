package io.whatnot.client.internal.backup;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** The first step of a restore: raises the tokens of another cluster above those of the backup's cluster. */
final class GrowingTokens {
    private static final String BY_HAND =
            "run \"whatnot admin raise-tokens TOKEN\" with the highest token that other systems have stored";

    private final NamespaceManager whatnot;
    private final Requests requests;
    private final InstantSource wallClock;

    GrowingTokens(NamespaceManager whatnot, Requests requests, InstantSource wallClock) {
        this.whatnot = whatnot;
        this.requests = requests;
        this.wallClock = wallClock;
    }

    /** Raises the epoch if this is another cluster. Returns a note if the operator may have to do more. */
    Optional<String> exceed(Origin backup) throws InterruptedException {
        List<NodeStatus> nodes = whatnot.nodes();
        Origin here = Origin.of(nodes);
        long epoch = NeededEpoch.of(here, backup, wallClock.millis());
        boolean idsAreKnown = !backup.clusterId().isEmpty() && !here.clusterId().isEmpty();
        if ((idsAreKnown && backup.clusterId().equals(here.clusterId())) || here.epoch() >= epoch) {
            return Optional.empty();
        }
        if (!idsAreKnown && here.epoch() >= backup.epoch() && hasData()) {
            return notRaised("this cluster has data, and the backup does not say whether it is from another one. If it"
                    + " is, " + BY_HAND);
        }
        if (epoch > Revision.RAISED_EPOCH_MAX) {
            return notRaised(
                    "the old cluster had used nearly all epochs. Reset the tokens that other systems have stored");
        }
        try {
            Errors.await(requests.command("", new AdminCommand.RaiseEpoch(epoch), Result.Done.class));
        } catch (WhatnotException e) {
            if (e.code() != ErrorCode.PERMISSION_DENIED) {
                throw e;
            }
            return notRaised(e.explanation());
        }
        return backup.equals(Origin.UNKNOWN)
                ? Optional.of("the backup does not say how high its tokens were. They continue above "
                        + Revision.startOf(epoch) + "; if the old cluster had higher ones, " + BY_HAND)
                : Optional.empty();
    }

    private static Optional<String> notRaised(String why) {
        return Optional.of("tokens were not raised above those of the backup's cluster: " + why);
    }

    /** Whether the first page of a namespace has a lasting value. Running clients put ephemeral ones into a new cluster too. */
    private boolean hasData() throws InterruptedException {
        Source source = Source.current(requests);
        for (Result.NamespaceView namespace : whatnot.namespaces()) {
            Query page = new Query.List(
                    namespace.name(), AbsolutePath.ROOT, true, true, AbsolutePath.ROOT, Query.PAGE_MAX, 0);
            if (source.read(page, Result.Page.class).elements().stream()
                    .anyMatch(element ->
                            element.ephemeralSession() == 0 && !element.value().equals(Value.NONE))) {
                return true;
            }
        }
        return false;
    }
}
