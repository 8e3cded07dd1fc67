package io.whatnot.core.engine.keys;

import io.whatnot.core.engine.keys.KeyWatchSink.Rejection;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.Right;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.keys.KeyHistory;
import io.whatnot.core.state.rules.KeyRights;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a stream: which watches begin, which ids they get, who may keep them, and when progress is due. Each
 * {@code revision} here is the one up to which the live watches have everything. Used by the hub's thread.
 */
final class KeyWatchCalls {
    private final String namespace;
    private final KeyWatches watches;
    private final KeyWatchQuota quota;
    /** The users and roles by which all watches were last checked. */
    private @Nullable Access revised;

    KeyWatchCalls(String namespace, KeyWatches watches, KeyWatchQuota quota) {
        this.namespace = namespace;
        this.watches = watches;
        this.quota = quota;
    }

    void run(KeyWatcher watcher, KeyWatcher.Call call, Access access, KeyHistory history, long revision) {
        watches.worked(1);
        if (call instanceof KeyWatcher.Create create) {
            create(watcher, create.request(), access, history, revision);
        } else if (call instanceof KeyWatcher.Cancel cancel) {
            KeyWatch watch = watcher.watches.get(cancel.id());
            if (watch != null) {
                cancel(watch, "", revision);
            }
        } else {
            watcher.isProgressAsked = true;
            answerProgress(watcher, revision);
        }
    }

    private void create(KeyWatcher watcher, KeyWatchRequest request, Access access, KeyHistory history, long revision) {
        KeyWatchSink sink = watches.sinkOf(watcher);
        if (!mayWatch(watcher, request.range(), access)) {
            sink.rejected(Rejection.PERMISSION_DENIED, denial(watcher, request.range()), revision);
            return;
        }
        if (request.range().isEmpty()) {
            sink.rejected(
                    Rejection.EMPTY_RANGE, request.range() + " are no range: it must end after its start", revision);
            return;
        }
        if (request.id() != 0 && watcher.watches.containsKey(request.id())) {
            String message = "the stream already has a watch " + request.id() + "; cancel it, or choose another id";
            sink.rejected(Rejection.DUPLICATE_ID, message, revision);
            return;
        }
        String full = quota.admit(watcher, request);
        if (full != null) {
            sink.rejected(Rejection.TOO_MANY, full, revision);
            return;
        }
        long start = request.startRevision();
        long position = start == 0 ? revision : Math.max(start, 0) - 1;
        KeyWatch watch = watches.add(watcher, request.id() != 0 ? request.id() : nextId(watcher), request, position);
        sink.created(watch.id, revision);
        if (start > revision) {
            watcher.early.add(watch);
        } else if (start != 0 && start < history.oldestRevision()) {
            watches.compact(watch, history.oldestRevision());
        } else if (position < revision) {
            watches.leaveBehind(watch, position);
        }
    }

    private static long nextId(KeyWatcher watcher) {
        while (watcher.watches.containsKey(watcher.nextId)) {
            watcher.nextId++;
        }
        return watcher.nextId++;
    }

    private void cancel(KeyWatch watch, String reason, long revision) {
        watches.remove(watch);
        watches.sinkOf(watch.watcher).cancelled(watch.id, reason, revision);
    }

    // ---- rights

    /** Ends the watches that their users may not have any more. Cheap if no user or role has changed. */
    @SuppressWarnings("ReferenceEquality") // a change of a user or role replaces these objects
    void reviseRights(Access access, long revision) {
        Access before = revised;
        revised = access;
        if (before == null || !access.isOn() || (before.isOn() && before.accounts() == access.accounts())) {
            return;
        }
        for (KeyWatcher watcher : watches.allWatchers()) {
            String user = watcher.caller.peer().user();
            if (!before.isOn() || before.rights(user) != access.rights(user)) {
                watches.guarded(watcher, () -> reviseRights(watcher, access, revision));
            }
        }
    }

    private void reviseRights(KeyWatcher watcher, Access access, long revision) {
        for (KeyWatch watch : new ArrayList<>(watcher.watches.values())) {
            if (watch.phase != KeyWatch.Phase.COMPACTED && !mayWatch(watcher, watch.range(), access)) {
                cancel(watch, denial(watcher, watch.range()), revision);
                watches.ready.add(watcher); // progress may have waited for this watch
            }
        }
    }

    private boolean mayWatch(KeyWatcher watcher, KeyRange range, Access access) {
        return KeyRights.allows(access, watcher.caller.peer().user(), Right.WATCH, namespace, range);
    }

    private String denial(KeyWatcher watcher, KeyRange range) {
        return "user \"" + watcher.caller.peer().user() + "\" may not watch " + range + " in namespace " + namespace
                + "; ask an administrator of the cluster";
    }

    // ---- progress

    /**
     * Answers a request for progress, once no watch of the stream is behind. As in etcd, there is no answer if the
     * stream has no watch, a compacted one, or one that starts in the future.
     */
    void answerProgress(KeyWatcher watcher, long revision) {
        if (!watcher.isProgressAsked || !watcher.behind.isEmpty()) {
            return;
        }
        watcher.isProgressAsked = false;
        boolean startsLater =
                !watcher.early.isEmpty() && watcher.early.last().request.startRevision() > revision;
        if (!watcher.watches.isEmpty() && watcher.compactedCount == 0 && !startsLater) {
            watches.sinkOf(watcher).progress(KeyWatchSink.ALL_WATCHES, revision);
        }
    }

    /** Sends its progress to the next watch that is due for it, unless that has got changes meanwhile. */
    void notifyNext(KeyWatcher watcher, long revision) {
        watches.worked(1);
        watcher.progressDue = Math.min(watcher.progressDue, watcher.wantingProgress.size()) - 1;
        if (watcher.progressDue < 0) {
            return;
        }
        KeyWatch watch = watcher.wantingProgress.iterator().next();
        watcher.wantingProgress.remove(watch);
        watcher.wantingProgress.add(watch);
        if (!watch.wasServed && watch.phase == KeyWatch.Phase.LIVE && watch.request.startRevision() <= revision) {
            watches.sinkOf(watcher).progress(watch.id, revision);
        }
        watch.wasServed = false;
    }
}
