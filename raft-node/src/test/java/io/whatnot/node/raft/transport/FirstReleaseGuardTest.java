package io.whatnot.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.raft.v1.RaftMessages.LevelResponse;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** When a node that meets the first release stops, and when it goes on. */
final class FirstReleaseGuardTest {
    private static final LevelResponse FIRST =
            LevelResponse.newBuilder().setNode("old").setLevelMax(8).build();
    private static final LevelResponse LATEST =
            LevelResponse.newBuilder().setLevelMax(11).setHeapBytes(1 << 30).build();

    private final List<String> stopped = new ArrayList<>();
    private boolean joined;
    private long nanos;
    private final FirstReleaseGuard guard =
            new FirstReleaseGuard(() -> List.of("self", "b", "c"), () -> joined, () -> nanos, stopped::add);

    @Test
    void onlyTheFirstReleaseIsRefused() {
        assertThat(guard.refusal("b", LATEST)).isNull();
        assertThat(guard.refusal("b", LATEST.toBuilder().setLevelMax(1).build()))
                .isNull();
        assertThat(guard.refusal("b", FIRST)).contains("the node at b runs the first release", "stop all nodes");
    }

    @Test
    void aStartingNodeStopsOnceTheOtherVotersLeaveItNoQuorum() {
        guard.refusal("b", FIRST);
        guard.refusal("learner", FIRST);
        assertThat(stopped).isEmpty();

        guard.refusal("c", FIRST);
        guard.refusal("c", FIRST);
        assertThat(stopped).singleElement().asString().contains("[b, c] run the first release", "compatibility.md");
    }

    @Test
    void aVoterThatWasUpgradedDoesNotCount() {
        guard.refusal("b", FIRST);
        guard.refusal("b", LATEST);
        guard.refusal("c", FIRST);

        assertThat(stopped).isEmpty();
    }

    @Test
    void aNodeThatHasJoinedNeverStops() {
        joined = true;
        guard.refusal("b", FIRST);
        guard.refusal("c", FIRST);

        assertThat(stopped).isEmpty();
    }

    @Test
    void itWarnsOnceAMinute() {
        PrintStream err = System.err;
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        System.setErr(new PrintStream(logged, true, StandardCharsets.UTF_8));
        try {
            for (int second = 0; second < 90; second++) {
                nanos = TimeUnit.SECONDS.toNanos(second);
                guard.refusal("b", FIRST);
            }
        } finally {
            System.setErr(err);
        }

        assertThat(logged.toString(StandardCharsets.UTF_8).lines())
                .filteredOn(line -> line.contains("treating old as down"))
                .hasSize(2);
    }
}
