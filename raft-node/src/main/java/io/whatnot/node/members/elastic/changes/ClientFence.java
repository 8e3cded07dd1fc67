package io.whatnot.node.members.elastic.changes;

import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.Fence;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.MemberProcess;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the record may say that {@linkplain ClusterRecord#fencesClients its fence holds for the clients}. After a change
 * of the fence, clients may still count on what was promised under the old one. One object serves one term.
 */
final class ClientFence {
    private final Loop loop;
    private long millis = -1;
    private long holdsFrom;

    ClientFence(Loop loop) {
        this.loop = loop;
    }

    /** @param old the record of this generation that is to be replaced */
    boolean holds(List<MemberProcess> voters, long ttlMillis, @Nullable ClusterRecord old) {
        long now = ClusterRecord.fenceOfClients(voters);
        if (now != millis) {
            boolean isInherited = millis < 0
                    && old != null
                    && old.fencesClients()
                    && ClusterRecord.fenceOfClients(old.voters()) == now;
            holdsFrom = loop.now() + (isInherited ? 0 : Fence.withDrift(ttlMillis + now));
            millis = now;
        }
        return millis != 0 && loop.now() - holdsFrom >= 0;
    }
}
