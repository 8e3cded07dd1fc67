package io.whatnot.core.engine.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.FakeStream;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Token;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.Peer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which watches an event may concern. */
final class WatchIndexTest {
    private final WatchConnection connection =
            new WatchConnection(new FrameSink(new FakeStream<>()), Peer.HERE, () -> 0, new Counters());
    private final WatchIndex index = new WatchIndex();

    static WatchEvent lock(Target target) {
        return new WatchEvent(
                HubNode.NAMESPACE,
                new Revision(1),
                0,
                target.path(),
                Change.LOCKED,
                Cause.REQUEST,
                Actor.CLUSTER,
                0,
                null,
                null,
                0,
                new Token(1),
                target,
                "");
    }

    private Watch add(V1.StartWatch.Builder start) {
        Watch watch = Watch.of(connection, 1, start.build());
        index.add(watch);
        return watch;
    }

    private Watch add(String path, boolean recursive) {
        return add(WatchClient.watching(path).setRecursive(recursive));
    }

    private List<Watch> matching(Target target) {
        List<Watch> found = index.matching(HubNode.NAMESPACE, List.of(new SharedEvent(lock(target)))).stream()
                .flatMap(match -> match.watches().stream())
                .toList();
        assertThat(found.isEmpty() || index.hasMatching(lock(target)))
                .as("the quick check agrees")
                .isTrue();
        return found;
    }

    @Test
    void anEventConcernsTheWatchesOfItsPathAndTheRecursiveOnesAbove() {
        Watch all = add("/", true);
        add("/", false);
        Watch belowA = add("/a", true);
        Watch a = add("/a", false);
        Watch b = add("/a/b", false);
        add("/a/b/c", true);
        add(WatchClient.watching("/a/b").setNamespace("m"));

        assertThat(matching(Target.element("/a/b"))).containsExactlyInAnyOrder(all, belowA, b);
        assertThat(matching(Target.element("/a"))).containsExactlyInAnyOrder(all, belowA, a);
        assertThat(matching(Target.element("/x/y"))).containsExactly(all);

        assertThat(index.remove(belowA)).isTrue();
        assertThat(index.remove(belowA)).isFalse();
        assertThat(matching(Target.element("/a/b"))).containsExactlyInAnyOrder(all, b);
    }

    @Test
    void aPrefixLockAlsoConcernsTheWatchesBelowThatWantLocks() {
        Watch b = add("/a/b", false);
        Watch d = add("/a/c/d", true);
        add("/ab", true);
        add(WatchClient.watching("/a/e").addChanges(V1.Change.CHANGE_EDITED));

        assertThat(matching(Target.prefix("/a"))).containsExactlyInAnyOrder(b, d);
        assertThat(matching(Target.element("/a"))).isEmpty();

        index.remove(b);
        assertThat(matching(Target.prefix("/a"))).containsExactly(d);
    }

    @Test
    void aChangeThatNoWatchWantsMattersToNobody() {
        add(WatchClient.watching("/a").addChanges(V1.Change.CHANGE_ADDED));
        Watch locks = add(WatchClient.watching("/a/b").addChanges(V1.Change.CHANGE_LOCKED));
        assertThat(index.hasMatching(lock(Target.element("/a/b")))).isTrue();
        assertThat(index.hasMatching(lock(Target.element("/a/c")))).isFalse();

        index.remove(locks);
        assertThat(index.hasMatching(lock(Target.element("/a/b")))).isFalse();
    }
}
