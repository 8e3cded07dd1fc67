package io.whatnot.client.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Epochs;
import io.whatnot.core.model.Revision;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class NeededEpochTest {
    /** In hour 8,770. */
    private static final long NOW = Instant.parse("2027-01-01T10:30:00Z").toEpochMilli();

    private static final Origin SERVERS = new Origin("servers", 7, Revision.startOf(3) + 50);

    private static Origin elasticSince(String time) {
        return new Origin(time, 2, Epochs.clockFloor(Instant.parse(time).toEpochMilli()) + 1_000);
    }

    @Test
    void theBackupOfServersIsExceededByTwoHundredTerms() {
        assertThat(NeededEpoch.of(Origin.UNKNOWN, SERVERS, NOW)).isEqualTo(208);
    }

    @Test
    void serversExceedTheEpochsThatAnElasticClusterMayHaveBegunUntilNow() {
        assertThat(NeededEpoch.of(SERVERS, elasticSince("2026-11-01T00:00:00Z"), NOW))
                .isEqualTo(8_770 + 201);
        assertThat(NeededEpoch.of(SERVERS, new Origin("ahead", 2, Revision.startOf(499_000)), NOW))
                .isEqualTo(499_201);
    }

    @Test
    void aYoungerElasticClusterStaysWithTheClock() {
        assertThat(NeededEpoch.of(elasticSince("2027-01-01T10:05:01Z"), elasticSince("2027-01-01T10:05:00Z"), NOW))
                .isEqualTo(8_770);
    }

    @Test
    void anOlderElasticClusterTakesTheNextEpoch() {
        assertThat(NeededEpoch.of(elasticSince("2027-01-01T10:04:00Z"), elasticSince("2027-01-01T10:05:00Z"), NOW))
                .isEqualTo(8_771);
    }

    @Test
    void theHeaderKeepsTheRevisionOfAnElasticCluster() {
        Origin elastic = elasticSince("2027-01-01T10:05:00Z");
        assertThat(Origin.of(elastic.addTo(BackupLine.of("backup", "whatnot")))).isEqualTo(elastic);
    }
}
