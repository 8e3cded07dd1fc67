package io.whatnot.core.state;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Token;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.tree.Element;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The execution of one command or deadline: the state it changes, its revision and its output. */
public final class Step {
    /**
     * The work after which an entry leaves deadlines, grants and recalls to the next ones, from feature level 15 on. A
     * unit is one event, or one look at a target, and takes a few microseconds. A deep path counts more.
     */
    public static final int ENTRY_WORK_MAX = 4_000;

    /** What a step may do in any case, so that an ordinary hand-over never waits for the backlog. */
    private static final int STEP_WORK_MIN = 8;

    private static final long EVENT_BYTES = 128;

    public final State state;
    private final Output output;
    private long revision;
    private int index;
    private long eventBytes;
    /** Why and for whom this step changes keys. Without a request, a key lease has expired. */
    private Cause keyCause = Cause.EXPIRED;

    private Actor keyActor = Actor.CLUSTER;
    /** Most steps recall nothing, so the list is made when it is needed. */
    private @Nullable List<Consumer<Step>> recalls;

    public Step(State state, Output output) {
        this.state = state;
        this.output = output;
    }

    /** The output of an entry's steps so far. */
    public static final class Output {
        public final List<WatchEvent> events = new ArrayList<>();
        public final List<Applied.Push> pushes = new ArrayList<>();
        public final List<Applied.Dropped> dropped = new ArrayList<>();
        public final List<Applied.AccessChange> accessChanges = new ArrayList<>();
        public final List<Long> waitMillis = new ArrayList<>();
        public final List<Long> holdMillis = new ArrayList<>();
        public final List<QueueEvent> queueEvents = new ArrayList<>();
        public final List<KeyRevision> keyRevisions = new ArrayList<>();
        /** The number of elements that sweeps have visited. All sweeps of an entry share one budget. */
        int looks;

        /** The work of the entry so far. Work that was rolled back counts too. */
        public int work;

        /** A position in the output, for rollback. */
        public record Mark(
                int events,
                int pushes,
                int dropped,
                int accessChanges,
                int waits,
                int holds,
                int queueEvents,
                int keyRevisions) {}

        public Mark mark() {
            return new Mark(
                    events.size(),
                    pushes.size(),
                    dropped.size(),
                    accessChanges.size(),
                    waitMillis.size(),
                    holdMillis.size(),
                    queueEvents.size(),
                    keyRevisions.size());
        }

        public void revertTo(Mark mark) {
            events.subList(mark.events, events.size()).clear();
            pushes.subList(mark.pushes, pushes.size()).clear();
            dropped.subList(mark.dropped, dropped.size()).clear();
            accessChanges.subList(mark.accessChanges, accessChanges.size()).clear();
            waitMillis.subList(mark.waits, waitMillis.size()).clear();
            holdMillis.subList(mark.holds, holdMillis.size()).clear();
            queueEvents.subList(mark.queueEvents, queueEvents.size()).clear();
            keyRevisions.subList(mark.keyRevisions, keyRevisions.size()).clear();
        }
    }

    public long now() {
        return state.timeMillis;
    }

    /** The revision of this step. The first call allocates it. */
    public long revision() {
        if (revision == 0) {
            revision = ++state.revision;
        }
        return revision;
    }

    /** The revision that this step takes, or would take. */
    public long nextRevision() {
        return revision == 0 ? state.revision + 1 : revision;
    }

    /** The number of events that this step has produced. */
    public int events() {
        return index;
    }

    /** The estimated size in bytes of this step's element events. */
    public long eventBytes() {
        return eventBytes;
    }

    /** Estimates the bytes of an event from its path and the length of its value or label. */
    public static long eventBytes(AbsolutePath path, int valueOrLabel) {
        return EVENT_BYTES + path.length() + valueOrLabel;
    }

    /** Starts a tentative step on a copy of the state. The caller keeps it, or discards it with all its effects. */
    public Step attempt() {
        return new Step(state.edit(), output);
    }

    /** Adopts the result of an attempt. */
    public void keep(Step attempt) {
        state.goOnFrom(attempt.state.publish());
        revision = attempt.revision;
        index = attempt.index;
        eventBytes = attempt.eventBytes;
    }

    /** The current position in the output, to revert to if an attempt is discarded. */
    public Output.Mark mark() {
        return output.mark();
    }

    /** Discards the output of an attempt. */
    public void revertTo(Output.Mark mark) {
        output.revertTo(mark);
    }

    /** How many elements the sweeps of this entry have looked at so far. */
    public int looks() {
        return output.looks;
    }

    public void looked(int more) {
        output.looks += more;
    }

    /** The work of this entry so far; see {@link #ENTRY_WORK_MAX}. */
    public int work() {
        return output.work;
    }

    /** How much work this step may spend on grants or recalls. */
    public int room() {
        return Math.max(STEP_WORK_MIN, ENTRY_WORK_MAX - output.work);
    }

    public void worked(List<Target> targets) {
        for (Target target : targets) {
            worked(target.path());
        }
    }

    private void worked(AbsolutePath path) {
        output.work += 1 + path.depth() / 4;
    }

    public void element(
            String namespace,
            AbsolutePath path,
            Change change,
            Cause cause,
            Actor actor,
            Element element,
            @Nullable Element before) {
        if (change != Change.PRUNED) {
            state.noteActivity(namespace, path, false);
        }
        worked(path);
        boolean remains = change == Change.ADDED || change == Change.EDITED;
        eventBytes += eventBytes(
                path,
                (remains ? element.value().size() : 0)
                        + (before == null ? 0 : before.value().size()));
        output.events.add(new WatchEvent(
                namespace,
                new Revision(revision()),
                index++,
                path,
                change,
                cause,
                actor,
                now(),
                remains ? element.value() : null,
                before == null ? null : before.value(),
                element.version(),
                null,
                null,
                ""));
    }

    /** Sets the cause and the actor that watches of paths see for this step's changes of keys. */
    public void changesKeysFor(Cause cause, Actor actor) {
        keyCause = cause;
        keyActor = actor;
    }

    /** Reports the change of a key to the watches, and returns it. */
    public KeyChange key(String namespace, KeyChange change) {
        index++;
        output.work++;
        eventBytes += KeyRevision.bytes(change);
        List<KeyRevision> all = output.keyRevisions;
        KeyRevision last = all.isEmpty() ? null : all.getLast();
        if (last == null || last.revision() != change.revision()) { // a step changes the keys of one namespace
            List<KeyChange> changes = new ArrayList<>(1);
            changes.add(change);
            all.add(new KeyRevision(namespace, change.revision(), keyCause, keyActor, now(), changes, false));
        } else {
            last.changes().add(change);
            if (index > state.settings.eventsMax() || eventBytes > state.settings.eventBytesMax()) {
                all.set(all.size() - 1, last.asTooLarge());
            }
        }
        return change;
    }

    /** Emits LOCKED or UNLOCKED events for a lease; for a claim, CLAIMED or RELEASED. */
    public void lock(Lease lease, Change locked, Cause cause, Actor actor) {
        Change claimed = locked == Change.LOCKED ? Change.CLAIMED : Change.RELEASED;
        Change change = lease.isClaim() ? claimed : locked;
        state.noteActivity(lease.namespace(), lease.targets());
        worked(lease.targets());
        for (Target target : lease.targets()) {
            output.events.add(new WatchEvent(
                    lease.namespace(),
                    new Revision(revision()),
                    index++,
                    target.path(),
                    change,
                    cause,
                    actor,
                    now(),
                    null,
                    null,
                    0,
                    new Token(lease.token()),
                    target,
                    lease.label()));
        }
    }

    /** Records the wait time of a request that is granted now. */
    public void waited(long sinceMillis) {
        output.waitMillis.add(now() - sinceMillis);
    }

    /** Records the hold time of a lease that ends now. */
    public void held(long sinceMillis) {
        output.holdMillis.add(now() - sinceMillis);
    }

    public void queueEvent(QueueEvent event) {
        output.queueEvents.add(event);
    }

    public void push(LeaseId id, Result result) {
        output.pushes.add(new Applied.Push(id, result));
    }

    /** Recalls cached leases, in a way that {@link #repeatRecallsOf} can repeat. */
    public void recall(Consumer<Step> recall) {
        if (recalls == null) {
            recalls = new ArrayList<>();
        }
        recalls.add(recall);
        recall.accept(this);
    }

    /** Repeats the recalls of an attempt that was discarded. They are the one effect of a refusal. */
    public void repeatRecallsOf(Step attempt) {
        if (attempt.recalls != null) {
            attempt.recalls.forEach(recall -> recall.accept(this));
        }
    }

    public void dropped(String namespace) {
        output.dropped.add(new Applied.Dropped(namespace, revision()));
    }

    /** Reports a change of users or roles. The attempt that made it was kept, so its data is already immutable. */
    public void accessChanged() {
        output.accessChanges.add(new Applied.AccessChange(revision(), state.access));
    }
}
