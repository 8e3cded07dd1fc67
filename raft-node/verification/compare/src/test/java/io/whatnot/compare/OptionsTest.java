package io.whatnot.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OptionsTest {
    @Test
    void theHelpNamesAllRowsAndSystems() throws Exception {
        List<String> words =
                List.of(Files.readString(Path.of("../../../scripts/compare")).split("\\s+"));
        assertThat(words)
                .containsAll(Arrays.stream(Trial.values()).map(Trial::id).toList())
                .containsAll(
                        Arrays.stream(Contender.values()).map(Contender::id).toList());
    }

    @Test
    void theOptionsSelectCells() {
        Options options = Options.parse(List.of("--only", "locks-1, reads", "--systems", "redis,whatnot"));
        assertThat(options.trials()).containsExactly(Trial.LOCKS_1, Trial.READS);
        assertThat(options.cells(Trial.LOCKS_1))
                .containsExactly(
                        Cell.ours(Row.LOCKS_1), new Cell(Row.LOCKS_1, Contender.REDIS), Cell.ours(Row.CACHED_1));
    }

    @Test
    void aWrongSelectionIsRefusedWithThePossibleNames() {
        assertThatThrownBy(() -> Options.parse(List.of("--only", "lock")))
                .hasMessageContainingAll("\"lock\"", "locks-64");
        assertThatThrownBy(() -> Options.parse(List.of("--systems", "hazelcast", "--disk")))
                .hasMessageEndingWith("whatnot,release,etcd,zookeeper,redis,redisson");
        assertThatThrownBy(() -> Options.parse(List.of("--systems", "caffeine", "--only", "reads")))
                .hasMessageStartingWith("None of these systems");
    }
}
