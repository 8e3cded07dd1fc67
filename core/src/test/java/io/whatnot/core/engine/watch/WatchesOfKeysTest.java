package io.whatnot.core.engine.watch;

import static io.whatnot.core.engine.watch.WatchClient.watching;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Watches of paths in a key namespace. */
final class WatchesOfKeysTest {
    private final HubNode node = new HubNode(Histories.Bounds.DEFAULT.withEvents(5));
    private final WatchClient client = node.connect();
    private long start;

    @BeforeEach
    void createKeyNamespace() {
        node.apply(new AdminCommand.RaiseLevel(FeatureLevel.NEWEST));
        node.apply(request(new KeyCommand.Create(HubNode.NAMESPACE)));
        start = node.revision();
    }

    @Test
    void keysAndLocksComeInTheirOrderLiveAndFromTheHistory() {
        client.start(1);
        node.settle();
        node.apply(
                put("a/"),
                node.request(new LeaseCommand.Acquire(HubNode.NAMESPACE, List.of(Target.element("/l")), 0, 0, "")),
                put("/" + "x".repeat(256)),
                put("a/"));
        node.delete("/~/a/%", false);
        node.settle();
        client.start(2, watching("/").setAfter(start));
        node.settle();

        assertThat(client.events(1))
                .containsExactly(
                        start + 1 + " ADDED /~/a/%=v",
                        start + 2 + " LOCKED /l",
                        start + 4 + " EDITED /~/a/%=v",
                        start + 5 + " DELETED /~/a/%");
        assertThat(client.events(2)).isEqualTo(client.events(1));
    }

    @Test
    void theInitialStateHasOnlyKeys() {
        node.apply(put("/a/b/c"), put("/a-b"), put("/d"), put("/d/e"));
        client.start(1, watching("/a").setInitialState(true));
        client.start(2, watching("/d").setInitialState(true));
        node.settle();

        assertThat(client.state(1)).containsExactly("/a/b/c=v");
        assertThat(client.state(2)).containsExactly("/d=v", "/d/e=v");
    }

    @Test
    void aWatchCannotResumeBeforeTheChangesThatTheNodeKeeps() {
        for (int i = 0; i < 20; i++) {
            node.apply(put("/a"));
        }
        client.start(1, watching("/").setAfter(node.revision() - 6));
        client.start(2, watching("/").setAfter(node.revision() - 5));
        node.settle();

        assertThat(client.endCode(1)).isEqualTo(ErrorCode.COMPACTED);
        assertThat(client.events(2)).hasSize(5);
    }

    @Test
    void aRevisionWithTooManyChangesEndsOnlyTheWatchesOfItsNamespace() {
        node.apply(put("/a"), put("/b"), put("/c"));
        node.apply(new AdminCommand.ChangeSettings(List.of(new AdminCommand.Setting("eventsMax", 2))));
        client.start(1);
        client.start(2, watching("/").setNamespace("other"));
        node.settle();

        node.apply(write(new KeyOperation.Delete(KeyRange.ALL, false)), put("/d"));
        long last = node.revision();
        node.put("other", "/e", "v");
        client.start(3, watching("/").setAfter(last - 1));
        node.settle();

        assertThat(client.events(1)).isEmpty();
        assertThat(client.endCode(1)).isEqualTo(ErrorCode.COMPACTED);
        assertThat(client.events(2)).containsExactly(last + 1 + " ADDED /e=v");
        assertThat(client.events(3)).containsExactly(last + " ADDED /d=v");
    }

    private static Request put(String key) {
        return write(KeyOperation.Put.of(Key.of(key), Value.of("v"), 0));
    }

    private static Request write(KeyOperation operation) {
        return request(new KeyCommand.Write(HubNode.NAMESPACE, "", operation));
    }

    private static Request request(KeyCommand command) {
        return new Request(0, 0, 0, List.of(), "", command);
    }
}
