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
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.TokenKey;
import io.whatnot.core.model.User;
import io.whatnot.core.state.Client;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.wire.Peer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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

        assertThat(revise(watch, 1, machine.state().access())).isNull();

        assertThat(watch.selection.shows(AbsolutePath.parse("/a/b"))).isTrue();
        assertThat(watch.selection.shows(AbsolutePath.parse("/a/secret/b"))).isFalse();
    }

    @Test
    void aWatchOfTheRootShowsTheSubtreeOfItsUserAsLongAsThereIsOne() {
        Machine machine = new Machine().found(FeatureLevel.NEWEST).controlAccess("root");
        Client root = machine.openAs("root").in(HubNode.NAMESPACE);
        root.allow("team", "/a", Right.WATCH);
        root.grant("ann", "team");
        Watch watch = watchOfAnn("/", true);

        assertThat(revise(watch, 1, machine.state().access())).isNull();
        assertThat(watch.selection.shows(AbsolutePath.parse("/a/b"))).isTrue();
        assertThat(watch.selection.shows(AbsolutePath.ROOT)).isFalse();
        assertThat(revise(watchOfAnn("/", false), 1, machine.state().access())).isNotNull();

        root.deny("team", "/a", Right.WATCH);
        assertThat(revise(watch, 2, machine.state().access())).isNotNull();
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
        assertThat(revise(watch, 1, machine.state().access())).isNull();

        root.revokeRole("ann", "all");

        assertThat(revise(watch, 2, machine.state().access())).isNotNull();
    }

    @Test
    void aPrefixLockIsVisibleToThoseWhoMayWatchAnythingThatItCovers() {
        Machine machine = new Machine().found(FeatureLevel.NEWEST).controlAccess("root");
        Client root = machine.openAs("root").in(HubNode.NAMESPACE);
        root.allow("team", "/a/b/c", Right.WATCH);
        root.grant("ann", "team");
        Watch watch = watchOfAnn("/a", true);
        revise(watch, 1, machine.state().access());

        assertThat(Stream.of("/", "/a", "/a/b", "/a/b/c/d", "/a/x", "/y"))
                .filteredOn(path -> watch.selection.matches(WatchIndexTest.lock(Target.prefix(path))))
                .containsExactly("/", "/a", "/a/b", "/a/b/c/d");
        assertThat(watch.selection.matches(WatchIndexTest.lock(Target.element("/a/b"))))
                .isFalse();
    }

    private static Result.@Nullable Refused revise(Watch watch, long revision, Access access) {
        return watch.revise(revision, access, selection -> watch.selection = selection);
    }

    private static Watch watchOfAnn(String path, boolean recursive) {
        WatchConnection connection =
                new WatchConnection(new FrameSink(new FakeStream<>()), Peer.ofUser("ann"), () -> 0, new Counters());
        return Watch.of(
                connection,
                1,
                WatchClient.watching(path).setRecursive(recursive).build());
    }
}
