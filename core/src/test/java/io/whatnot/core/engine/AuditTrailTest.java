package io.whatnot.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.AuditRecord;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What can't be written down in time takes a bounded amount of memory, and the gap shows. */
class AuditTrailTest {
    private static final AuditRecord LOGIN =
            new AuditRecord(new Actor("", 0, "ann", ""), 0, "Login", "from 10.0.0.1", AuditRecord.DONE, "");

    private final ManualExecutor executor = new ManualExecutor();
    private final List<AuditRecord> records = new ArrayList<>();
    private final AuditTrail trail = new AuditTrail(executor, records::addAll);

    @Test
    void whatIsMoreThanMayWaitIsLeftOutAndCountedWhereItIsMissing() {
        for (int i = 0; i < AuditTrail.BATCHES_MAX + 3; i++) {
            trail.tell(LOGIN);
        }
        assertThat(executor.pending()).isEqualTo(AuditTrail.BATCHES_MAX);
        executor.runAll();
        trail.tell(LOGIN);
        executor.runAll();

        assertThat(records).hasSize(AuditTrail.BATCHES_MAX + 2);
        assertThat(records)
                .filteredOn(record -> record.action().equals("LeftOut"))
                .singleElement()
                .satisfies(record -> assertThat(record.details()).startsWith("3 records are missing here"));
    }
}
