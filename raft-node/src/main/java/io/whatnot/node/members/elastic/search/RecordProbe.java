package io.whatnot.node.members.elastic.search;

import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Records;
import io.whatnot.node.members.elastic.base.ThisInstance;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a voter reaches the record while its leader does not. The leader hands over only to one that does, and that one's
 * connection then works.
 */
public final class RecordProbe {
    private static final long PAUSE_MILLIS = 1_000;

    private final Loop loop;
    private final ThisInstance self;
    private final OtherInstances others;
    private final @Nullable Records records;

    private boolean isNeeded;
    private boolean isBusy;

    public RecordProbe(Loop loop, ThisInstance self, OtherInstances others, @Nullable Records records) {
        this.loop = loop;
        this.self = self;
        this.others = others;
        this.records = records;
    }

    /** The leader has answered a check-in. */
    public void heard(OtherInstances.Answer answer) {
        boolean wasNeeded = isNeeded;
        isNeeded = self.fence().isOverdue(answer.renewalAgeMillis().orElse(0))
                && answer.report().status().membership().voters().contains(self.id());
        if (isNeeded != wasNeeded) {
            self.lacksRecord(isNeeded);
        }
        if (isNeeded && !isBusy) {
            isBusy = true;
            // An entry in a directory is a write. It also tells a newcomer in an emptied table that it is not the
            // first.
            CompletableFuture<?> probe = others.directory().isPresent() ? others.list() : Records.readAny(records);
            probe.whenComplete((done, failure) -> {
                self.lacksRecord(isNeeded && failure != null);
                loop.after(PAUSE_MILLIS, () -> isBusy = false);
            });
        }
    }
}
