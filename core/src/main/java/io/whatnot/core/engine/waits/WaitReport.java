package io.whatnot.core.engine.waits;

import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result.Waits;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.WaitOutcome;
import io.whatnot.core.model.WaitRecord;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.Pools;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.rules.QueueEvents;
import io.whatnot.core.state.rules.Viewer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Answers one query: selects the longest waits at a path, and adds their blockers. */
final class WaitReport {
    private static final int BLOCKERS_MAX = 8;
    /** Keeps the answer within a frame. A span is larger in the heap than in a message. */
    private static final long BYTES_MAX = 2 << 20;

    private record Match(Span span, Span.Waited waited, long since, long until) {}

    private final Recording recording;
    private final State state;
    private final Query.Waits query;
    private final Viewer viewer;
    private final long toEpochMillis;
    private final Pools.@Nullable Place pool;
    private long bytes;

    WaitReport(Recording recording, Query.Waits query, Viewer viewer) {
        this.recording = recording;
        this.state = recording.state();
        this.query = query;
        this.viewer = viewer;
        this.toEpochMillis = query.toEpochMillis() == 0 ? Long.MAX_VALUE : query.toEpochMillis();
        this.pool = state.locks().pools().serving(query.namespace(), query.path());
    }

    Waits answer() {
        List<Span> spans = spansOfTheNamespace();
        List<Match> matches = longestFirst(spans);
        List<WaitRecord> waits = new ArrayList<>();
        if (!matches.isEmpty()) {
            BlockerSearch search = new BlockerSearch(spans, this::sees);
            while (waits.size() < Math.min(matches.size(), query.limit()) && bytes < BYTES_MAX && search.mayGoOn()) {
                waits.add(explain(matches.get(waits.size()), search));
            }
        }
        return new Waits(
                new Revision(state.revision()),
                recording.node(),
                Instant.ofEpochMilli(recording.nowEpochMillis()),
                Instant.ofEpochMilli(recording.sinceEpochMillis()),
                matches.size(),
                waits,
                dropped(),
                periods(waits),
                recording
                        .timeOfDay()
                        .offsets(Math.max(query.fromEpochMillis(), recording.sinceEpochMillis()), toEpochMillis));
    }

    /** The recorded spans, and those of the requests that wait now. */
    private List<Span> spansOfTheNamespace() {
        List<Span> spans = new ArrayList<>(recording.spans());
        spans.removeIf(span -> !span.namespace().equals(query.namespace()));
        state.locks().waiting().forEach(entry -> {
            WaitingRequest request = entry.value();
            if (request.namespace().equals(query.namespace())) {
                long position = recording.positions().getOrDefault(request.id(), 0L);
                spans.add(Span.of(
                        request,
                        state.sessions().require(request.id().session()).actor(),
                        Span.OPEN,
                        new Span.Waited(request.arrival(), WaitOutcome.ONGOING, position, List.of())));
            }
        });
        return spans;
    }

    private List<Match> longestFirst(List<Span> spans) {
        List<Match> matches = new ArrayList<>();
        for (Span span : spans) {
            if (span.kind() instanceof Span.Waited waited
                    && (span.until() == Span.OPEN || recording.timeOfDay().isKnown(span.until()))) {
                long since = recording.epochMillis(span.since());
                long until = recording.epochMillis(span.until());
                if (until >= query.fromEpochMillis()
                        && since <= toEpochMillis
                        && until - since >= query.waitedMillisMin()
                        && span.targets().stream().anyMatch(target -> isAtThePath(target) && sees(target))) {
                    matches.add(new Match(span, waited, since, until));
                }
            }
        }
        matches.sort(Comparator.comparingLong((Match match) -> match.since - match.until)
                .thenComparingLong(match -> -match.waited.arrival()));
        return matches;
    }

    /** Whether the target is at or below the path, covers it from above, or is a claim in the path's pool. */
    private boolean isAtThePath(Target target) {
        return target.path().startsWith(query.path())
                || (target.scope() == Scope.PREFIX && query.path().startsWith(target.path()))
                || (pool != null && target.isServedBy(pool.path()));
    }

    private boolean sees(Target target) {
        return viewer.sees(query.namespace(), target);
    }

    private WaitRecord explain(Match match, BlockerSearch search) {
        Span span = match.span;
        List<BlockerSearch.Found> all = search.blockersOf(span, match.waited.arrival(), lastHolders(match));
        List<BlockerSearch.Found> longest = all.stream()
                .sorted(Comparator.comparingLong(found -> found.from() - found.until()))
                .limit(BLOCKERS_MAX)
                .sorted(Comparator.comparingLong(BlockerSearch.Found::from))
                .toList();
        bytes += span.bytes()
                + longest.stream().mapToLong(found -> found.span().bytes()).sum();
        return new WaitRecord(
                span.id(),
                span.actor(),
                span.owner(),
                span.label(),
                span.targets().stream().filter(this::sees).toList(),
                Instant.ofEpochMilli(match.since),
                match.until - match.since,
                match.waited.outcome(),
                match.waited.position(),
                longest.stream().map(this::blocking).toList(),
                all.size() - longest.size());
    }

    private List<Span> lastHolders(Match match) {
        if (match.span.until() != Span.OPEN) {
            return match.waited.holders();
        }
        WaitingRequest request = Objects.requireNonNull(state.locks().waiting(match.span.id()));
        return QueueEvents.holders(state, request, BLOCKERS_MAX).stream()
                .map(holder -> Span.of(holder, request.namespace(), Span.OPEN))
                .toList();
    }

    private WaitRecord.Blocking blocking(BlockerSearch.Found found) {
        Span span = found.span();
        long from = recording.epochMillis(found.from());
        return new WaitRecord.Blocking(
                span.id(),
                span.kind() instanceof Span.Waited,
                found.target(),
                span.actor(),
                span.owner(),
                span.label(),
                Instant.ofEpochMilli(recording.epochMillis(span.since())),
                Instant.ofEpochMilli(from),
                recording.epochMillis(found.until()) - from,
                span.kind() instanceof Span.Held held && span.until() == found.until()
                        ? Optional.ofNullable(held.ended())
                        : Optional.empty());
    }

    private List<Waits.Dropped> dropped() {
        return recording.losses().stream()
                .filter(loss -> loss.longestMillis() >= query.waitedMillisMin()
                        && recording.epochMillis(loss.until()) >= query.fromEpochMillis())
                .map(loss -> new Waits.Dropped(
                        loss.count(), loss.longestMillis(), Instant.ofEpochMilli(recording.epochMillis(loss.until()))))
                .toList();
    }

    /** The periods that overlap the range of the query, or one of the waits. */
    private List<Waits.Period> periods(List<WaitRecord> waits) {
        long from = waits.stream()
                .mapToLong(wait -> wait.since().toEpochMilli())
                .reduce(query.fromEpochMillis(), Math::min);
        long to = waits.stream().mapToLong(wait -> wait.until().toEpochMilli()).reduce(toEpochMillis, Math::max);
        return recording.periods().stream()
                .filter(period ->
                        period.until().toEpochMilli() >= from && period.from().toEpochMilli() <= to)
                .sorted(Comparator.comparing(Waits.Period::from))
                .toList();
    }
}
