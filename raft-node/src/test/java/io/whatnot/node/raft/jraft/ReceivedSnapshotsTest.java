package io.whatnot.node.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a node does after it has loaded a snapshot. */
final class ReceivedSnapshotsTest {
    private final List<String> warnings = new ArrayList<>();
    private final List<Long> closed = new ArrayList<>();
    private final ReceivedSnapshots snapshots = new ReceivedSnapshots(warnings::add);

    private void load(long appliedBefore, long index) {
        snapshots.loaded(() -> closed.add(index), appliedBefore, index);
    }

    @Test
    void theOwnSnapshotOfTheStartIsLeftToJraft() {
        load(0, 100);
        snapshots.started();
        load(100, 200);
        assertThat(closed).containsExactly(200L);
        assertThat(warnings).isEmpty();
    }

    @Test
    void twoSnapshotsWithoutAnEntryBetweenThemCauseAWarning() {
        snapshots.started();
        load(0, 100);
        load(101, 200);
        assertThat(warnings).isEmpty();
        load(200, 300);
        assertThat(warnings).singleElement().asString().contains("raise raft.snapshotBytes");
    }
}
