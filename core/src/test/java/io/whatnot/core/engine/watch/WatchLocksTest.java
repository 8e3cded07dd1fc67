package io.whatnot.core.engine.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.protocol.v1.V1;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A watch sees every lock that refuses writes at its path. */
final class WatchLocksTest {
    private final HubNode node = new HubNode();
    private final WatchClient client = node.connect();

    @Test
    void aWatchGetsThePrefixLocksAboveItsPathLiveAndFromTheHistory() {
        long before = node.put("/t/apps/a", "1");
        client.start(1, WatchClient.watching("/t/apps/a").setRecursive(false));
        node.settle();

        node.release(node.lock(Target.element("/t")));
        node.release(node.lock(Target.prefix("/t/other")));
        long first = node.revision() + 1;
        node.release(node.lock(Target.prefix("/t")));
        client.start(2, WatchClient.watching("/t/apps/a").setAfter(before));
        node.settle();

        assertThat(client.events(1)).containsExactly(first + " LOCKED /t", (first + 1) + " UNLOCKED /t");
        assertThat(client.events(2)).isEqualTo(client.events(1));
    }

    @Test
    void theTargetsOfALeaseKeepTheirOrder() {
        client.start(1, WatchClient.watching("/a/b/c"));
        client.start(2, WatchClient.watching("/"));
        node.settle();

        node.lock(Target.prefix("/a").shared(), Target.prefix("/a/b").shared(), Target.element("/a/b/c/d"));
        node.settle();

        assertThat(client.events(1)).isNotEmpty().isEqualTo(client.events(2));
    }

    @Test
    void theInitialStateHasTheLeasesThatAreHeld() {
        node.machine.apply(new Entry(1, List.of(), FeatureLevel.NEWEST));
        node.put("/t/apps/a", "1");
        node.apply(new PoolCommand.Create(HubNode.NAMESPACE, AbsolutePath.parse("/t"), 5, true, false, 0));
        node.lock(Target.claim(AbsolutePath.parse("/t/apps/a/job"), 1));
        node.lock(Target.claim(AbsolutePath.parse("/t/other"), 1));
        node.lock(Target.prefix("/t").shared());
        node.lock(Target.element("/t/apps"));
        node.lock(Target.element("/t/apps/a"), Target.element("/t/apps/a/b/c"), Target.element("/u"));

        client.start(1, WatchClient.watching("/t/apps/a").setInitialState(true));
        client.start(2, WatchClient.watching("/t/apps/a").setInitialState(true).setRecursive(false));
        client.start(3, WatchClient.watching("/t/apps/a").setInitialState(true).addChanges(V1.Change.CHANGE_EDITED));
        node.settle();

        assertThat(client.locks(1))
                .containsExactlyInAnyOrder(
                        "LOCKED /t", "LOCKED /t/apps/a", "LOCKED /t/apps/a/b/c", "CLAIMED /t/apps/a/job");
        assertThat(client.locks(2)).containsExactly("LOCKED /t", "LOCKED /t/apps/a");
        assertThat(client.locks(3)).isEmpty();
        assertThat(client.state(1)).containsExactly("/t/apps/a=1");
    }

    @Test
    void manyLocksComeInPartsOfOneRevision() {
        List<Long> leases = IntStream.range(0, 2_000)
                .mapToObj(i -> node.lock(Target.element("/a/" + i)))
                .toList();
        client.start(1, WatchClient.watching("/a").setInitialState(true).setCredit(1));
        node.settle();
        assertThat(client.locks(1)).hasSizeBetween(1, 1_000);

        leases.forEach(node::release);
        client.credit(1, WatchClient.PLENTY);
        node.settle();

        assertThat(client.locks(1)).hasSize(2_000).doesNotHaveDuplicates();
        assertThat(client.events(1)).hasSize(2_000).allMatch(event -> event.contains("UNLOCKED"));
    }
}
