package io.whatnot.core.engine.leader;

import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.CycleSearch;
import io.whatnot.core.state.lock.Locks;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link CycleSearch} while this node leads, and appends what it finds. A search runs on a published state
 * and on a thread for reads, so the log does not wait for it.
 *
 * <p>Any change of the locks asks for a search, as long as some owner holds and waits. The pause after a search is nine
 * times as long as that search, so this takes at most a tenth of a processor.
 */
final class WaitResolver {
    private static final long PAUSE_MILLIS_MIN = 10;
    private static final int PAUSE_FACTOR = 9;

    private static final Logger LOG = LoggerFactory.getLogger(WaitResolver.class);

    private final NodeParts node;
    private final TermLoop loop;
    private final Proposer proposer;

    /** From when a search is scheduled until the pause after it is over. True until the leader serves. */
    private final AtomicBoolean isBusy = new AtomicBoolean(true);

    /** The locks in which the last search has found nothing, or null. */
    private volatile @Nullable Locks clear;

    WaitResolver(NodeParts node, TermLoop loop, Proposer proposer) {
        this.node = node;
        this.loop = loop;
        this.proposer = proposer;
    }

    /** Call when the leader begins to serve. */
    void start() {
        isBusy.set(false);
        applied(node.state());
    }

    /** Call after each entry, on any thread. */
    void applied(State state) {
        Locks locks = state.locks();
        Locks searched = clear;
        if (!locks.isBounded() || !locks.mayHaveCycles() || state.isRecovering()) {
            clear = null;
        } else if ((searched == null || !locks.hasSameWaitsAs(searched)) && isBusy.compareAndSet(false, true)) {
            loop.run(() -> node.reads().execute(this::search));
        }
    }

    private void search() {
        long start = loop.nanoTime();
        State state = node.state();
        Locks locks = state.locks();
        List<ClusterCommand.ResolveWaits> found = List.of();
        try {
            found = CycleSearch.search(locks).stream()
                    .map(command -> command.at(state.level()))
                    .toList();
        } catch (RuntimeException bug) {
            LOG.error("the search for deadlocks has failed; it is repeated when the locks change", bug);
        }
        long pauseMillis = Math.max(PAUSE_MILLIS_MIN, PAUSE_FACTOR * (loop.nanoTime() - start) / 1_000_000);
        clear = found.isEmpty() ? locks : null;
        append(found.iterator(), pauseMillis);
    }

    /** One command at a time, so that the requests of clients pass in between. */
    private void append(Iterator<ClusterCommand.ResolveWaits> commands, long pauseMillis) {
        if (commands.hasNext()) {
            Request request = new Request(0, 0, 0, List.of(), "", commands.next());
            proposer.submit(DecodedRequest.of(request), true, answer -> loop.run(() -> append(commands, pauseMillis)));
        } else {
            loop.schedule(pauseMillis, this::start);
        }
    }
}
