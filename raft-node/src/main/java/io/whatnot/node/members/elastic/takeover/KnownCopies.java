package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.wire.StreamFailure.Reason;
import io.whatnot.node.members.elastic.base.Absence;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.Report;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The instances that have reported data during a search. One late answer must not let an empty instance replace the last copy. */
final class KnownCopies {
    private static final long REMEMBER_MILLIS = 20_000;

    private final Loop loop;
    private final Map<String, Long> reportedAt = new TreeMap<>();

    KnownCopies(Loop loop) {
        this.loop = loop;
    }

    void heard(Report report) {
        if (hasData(report)) {
            reportedAt.put(report.endpoint(), loop.now());
        } else {
            reportedAt.remove(report.endpoint());
        }
    }

    private static boolean hasData(Report report) {
        return report.status().lastIndex() > 0;
    }

    /**
     * One that may be alive, if no instance here has data.
     *
     * @param voters those of the record. One that runs, but can't check this instance's key, sends no report
     */
    Optional<Knowledge.SilentCopy> silentCopy(ReachedInstances reached, Set<String> voters) {
        reached.absent().forEach((endpoint, why) -> {
            if (voters.contains(endpoint) && why.reason() == Reason.OWN_CERTIFICATE_UNCHECKED) {
                reportedAt.put(endpoint, loop.now());
            }
        });
        reached.present().forEach(this::heard);
        reached.absent().values().stream()
                .filter(Absence::mayBeAlive)
                .flatMap(why -> Stream.ofNullable(why.ignored()))
                .forEach(this::heard);
        reportedAt.values().removeIf(time -> loop.now() - time >= REMEMBER_MILLIS);
        if (reached.present().stream().noneMatch(KnownCopies::hasData)) {
            for (var reported : reportedAt.entrySet()) {
                Absence why = reached.absent().get(reported.getKey());
                if (why != null && why.mayBeAlive()) {
                    return Optional.of(new Knowledge.SilentCopy(
                            reported.getKey(), why, reported.getValue() + REMEMBER_MILLIS - loop.now()));
                }
            }
        }
        return Optional.empty();
    }
}
