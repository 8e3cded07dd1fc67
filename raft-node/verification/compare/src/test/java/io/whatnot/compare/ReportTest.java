package io.whatnot.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ReportTest {
    private final Results results = new Results();

    @Test
    void aRatioIsTheMedianOfTheRoundsRatiosAndAFailureCostsOnlyItsCell() {
        results.put(Cell.ours(Row.LOCKS_64), List.of(1_000.0, 2_000.0, 9_000.0));
        results.put(new Cell(Row.LOCKS_64, Contender.ZOOKEEPER), List.of(100.0, 1_000.0, 900.0));
        results.fail(new Cell(Row.LOCKS_64, Contender.ETCD));
        Table table = new Table(
                List.of(Contender.WHATNOT, Contender.ETCD, Contender.ZOOKEEPER, Contender.CAFFEINE), results, 40);
        assertThat(table.all()).isEqualTo("""
                | workload | workers | Whatnot | etcd | ZooKeeper | Caffeine |
                |---|--:|--:|--:|--:|--:|
                | lock and release, per second | 64 | 2,000 | failed | 900 (10.0) |  |
                """);
    }

    @Test
    void elasticInstancesHaveRowsInWhatnotsColumn() {
        results.put(new Cell(Row.ELASTIC_1, Contender.ELASTIC), List.of(700.0));
        Table table = new Table(List.of(Contender.WHATNOT, Contender.FLOOR), results, 40);
        assertThat(table.line(Row.ELASTIC_1)).endsWith("flags | 1 | 700 |  |\n");
    }

    @Test
    void elasticInstancesAreComparedWithThoseOfTheRelease() {
        results.put(new Cell(Row.ELASTIC_1, Contender.ELASTIC), List.of(700.0));
        results.put(new Cell(Row.ELASTIC_1, Contender.ELASTIC_RELEASE), List.of(1_000.0));
        Table table = new Table(List.of(Contender.WHATNOT, Contender.RELEASE), results, 40);
        assertThat(table.line(Row.ELASTIC_1)).endsWith("flags | 1 | 700 | 1,000 (0.70) |\n");
    }

    @Test
    void aTargetForATimeIsReachedByALowerRatio() {
        results.put(Cell.ours(Row.UPDATE), List.of(250.0));
        results.put(Cell.ours(Row.LOCK_TIME), List.of(100.0));
        results.put(Cell.ours(Row.NEW_HAND_OVERS), List.of(400.0));
        results.put(Cell.ours(Row.HAND_OVERS), List.of(1_000.0, 2_000.0, 4_000.0));
        assertThat(Targets.table(results))
                .contains("| ≤ 3 | ≤ 2 | 2.50 | measured once | the limit |")
                .contains("| ≥ 0.5 | ≥ 0.8 | 0.20 | measured once | neither |")
                .doesNotContain("ZooKeeper");
    }
}
