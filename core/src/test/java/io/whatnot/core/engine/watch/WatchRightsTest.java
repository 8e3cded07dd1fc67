package io.whatnot.core.engine.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.FakeStream;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.TokenKey;
import io.whatnot.core.model.User;
import io.whatnot.core.state.Client;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.UnreadBytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a watch tells under access control. */
final class WatchRightsTest {
    @Test
    void aWatchLeavesOutWhatItsUserMayNotWatch() {
        Role reader = new Role(
                "reader",
                List.of(
                        Permission.allow(HubNode.NAMESPACE, "/a", Right.WATCH),
                        Permission.deny(HubNode.NAMESPACE, "/a/secret", Right.WATCH)));
        Role administrator = new Role(Role.ADMINISTRATOR, List.of(Permission.EVERYTHING));
        NamespaceStateMachine machine = new NamespaceStateMachine();
        Request begin = new Request(
                0,
                0,
                0,
                List.of(),
                "",
                new ClusterCommand.BeginAccess(
                        List.of(administrator, reader),
                        List.of(
                                new User("root", List.of(Role.ADMINISTRATOR), null),
                                new User("ann", List.of("reader"), null)),
                        new TokenKey("A".repeat(43) + "=")));
        machine.apply(new Entry(1, List.of(begin), FeatureLevel.NEWEST));
        Watch watch = watchOfAnn("/a", true);

        assertThat(watch.revise(1, machine.state().access())).isNull();

        assertThat(watch.mayTell(AbsolutePath.parse("/a/b"))).isTrue();
        assertThat(watch.mayTell(AbsolutePath.parse("/a/secret/b"))).isFalse();
    }

    @Test
    void aWatchOfTheRootShowsTheSubtreeOfItsUserAsLongAsThereIsOne() {
        Machine machine = new Machine().found(FeatureLevel.NEWEST).controlAccess("root");
        Client root = machine.openAs("root").in(HubNode.NAMESPACE);
        root.allow("team", "/a", Right.WATCH);
        root.grant("ann", "team");
        Watch watch = watchOfAnn("/", true);

        assertThat(watch.revise(1, machine.state().access())).isNull();
        assertThat(watch.mayTell(AbsolutePath.parse("/a/b"))).isTrue();
        assertThat(watch.mayTell(AbsolutePath.ROOT)).isFalse();
        assertThat(watchOfAnn("/", false).revise(1, machine.state().access())).isNotNull();

        root.deny("team", "/a", Right.WATCH);
        assertThat(watch.revise(2, machine.state().access())).isNotNull();
    }

    @Test
    void aWatchEndsWithTheRightAtItsOwnPathAlthoughASubtreeIsLeft() {
        Machine machine = new Machine().found(FeatureLevel.NEWEST).controlAccess("root");
        Client root = machine.openAs("root").in(HubNode.NAMESPACE);
        root.allow("team", "/a", Right.WATCH);
        root.allow("all", "/", Right.WATCH);
        root.grant("ann", "team");
        root.grant("ann", "all");
        Watch watch = watchOfAnn("/", true);
        assertThat(watch.revise(1, machine.state().access())).isNull();

        root.revokeRole("ann", "all");

        assertThat(watch.revise(2, machine.state().access())).isNotNull();
    }

    private static Watch watchOfAnn(String path, boolean recursive) {
        WatchConnection connection = new WatchConnection(
                new FrameSink(new FakeStream<>()),
                Peer.ofUser("ann"),
                () -> 0,
                new Counters(),
                new UnreadBytes(Long.MAX_VALUE));
        return Watch.of(
                connection,
                1,
                WatchClient.watching(path).setRecursive(recursive).build());
    }
}
