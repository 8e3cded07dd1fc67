package io.whatnot.core.state.lock;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * The grants and recalls that did not fit into their entry. The next entries do them, the oldest task first. The backlog
 * is part of the state, so all nodes go on alike.
 *
 * <p>A task names a place to look at, and not the requests that were found there. So it stays right whatever happens
 * before its turn. A task that waits is not added twice.
 */
public final class Backlog {
    /** The task after granting was suspended. */
    public static final Task GRANT_ALL = new Task(Kind.GRANT_ALL, "", Target.prefix("/"));

    private final Edit edit;
    private OrderedMap<Long, Task> tasks = OrderedMap.empty();
    private OrderedMap<Task, Boolean> notBegun = OrderedMap.empty();
    private long progress;

    /** What a task does. */
    public enum Kind {
        /** Grants from the queue for the target, or for its pool. */
        GRANT,
        /** Grants from the queue for all targets of its mode below it. */
        GRANT_BELOW,
        /** Grants all requests that can be granted. */
        GRANT_ALL,
        /** Recalls the cached leases that conflict with the target. */
        RECALL
    }

    /** A piece of work. Its order serves only to find equal tasks. */
    public record Task(Kind kind, String namespace, Target target) implements Comparable<Task> {
        private static final Comparator<Task> ORDER = Comparator.comparing(Task::kind)
                .thenComparing(Task::namespace)
                .thenComparing(task -> task.target.isClaim())
                .thenComparing(task -> Objects.requireNonNullElse(task.target.pool(), task.target.path()))
                .thenComparing(task -> task.target.scope())
                .thenComparing(task -> task.target.mode());

        /** The claims on a pool are all the same here. */
        public Task {
            AbsolutePath pool = target.pool();
            target = pool == null ? target : Target.claim(pool, 1).servedBy(pool);
        }

        @Override
        public int compareTo(Task other) {
            return ORDER.compare(this, other);
        }
    }

    Backlog(Edit edit) {
        this.edit = edit;
    }

    Backlog(Backlog from, Edit edit) {
        this.edit = edit;
        this.tasks = from.tasks;
        this.notBegun = from.notBegun;
        this.progress = from.progress;
    }

    public boolean isEmpty() {
        return tasks.isEmpty();
    }

    /** All tasks, the oldest first. */
    public List<Task> tasks() {
        List<Task> all = new ArrayList<>();
        tasks.forEach(task -> all.add(task.value()));
        return all;
    }

    /** The oldest task. There must be one. */
    public Task first() {
        return Objects.requireNonNull(tasks.first()).value();
    }

    /** The last arrival that the oldest task has checked; 0 if it has not begun. */
    public long progress() {
        return progress;
    }

    public void add(Task task) {
        if (!notBegun.containsKey(task)) {
            OrderedMap.Entry<Long, Task> last = tasks.last();
            tasks = tasks.put(edit, last == null ? 0 : last.key() + 1, task);
            notBegun = notBegun.put(edit, task, true);
        }
    }

    /** Notes that the oldest task has checked the requests up to an arrival. */
    public void advance(long arrival) {
        begin();
        progress = arrival;
    }

    public void removeFirst() {
        begin();
        tasks = tasks.remove(edit, Objects.requireNonNull(tasks.first()).key());
        progress = 0;
    }

    private void begin() {
        if (progress == 0) {
            notBegun = notBegun.remove(edit, first());
        }
    }
}
