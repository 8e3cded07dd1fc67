package io.whatnot.core.testing.simulation;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * W9: permissions of one role come and go while its users work in a namespace. Whatever is done there must have been allowed at its place in
 * the log, nothing may be denied that was allowed, nobody holds what he may not, and nobody is told what he may not watch. What is allowed is
 * found out anew each time, from all permissions that were added and not taken away.
 */
public final class RightsChecker implements Commit.Checker {
    private static final String GUARANTEE = "W9 rights hold from their revision on";

    private final Violations violations;
    private final String namespace;
    private final String role;
    /** By the revision from which on they hold. Beside them the users may do everything. */
    private final NavigableMap<Long, List<Permission>> permissions = new TreeMap<>();

    private long allowed;
    private long denied;

    /**
     * @param namespace where the users work
     * @param role whose permissions come and go; all of them are about that namespace
     */
    public RightsChecker(Violations violations, String namespace, String role) {
        this.violations = violations;
        this.namespace = namespace;
        this.role = role;
        permissions.put(0L, List.of());
    }

    /** How many commands were allowed and denied there. */
    public String counts() {
        return allowed + "/" + denied;
    }

    @Override
    public void committed(Commit commit) {
        for (int i = 0; i < commit.entry().requests().size(); i++) {
            Command command = commit.entry().requests().get(i).command();
            Result result = commit.applied().results().get(i);
            note(command, result);
            if (command instanceof ElementCommand.Put put && put.namespace().equals(namespace)) {
                judge(commit, command, result, isAllowed(now(), Right.WRITE, put.path(), false));
            } else if (command instanceof LeaseCommand.Acquire acquire
                    && acquire.namespace().equals(namespace)) {
                judge(commit, command, result, mayHold(acquire.targets()));
            }
        }
        for (OrderedMap.Entry<?, Lease> each : commit.after().locks().leases()) {
            Lease lease = each.value();
            violations.require(
                    !lease.namespace().equals(namespace) || mayHold(lease.targets()),
                    GUARANTEE,
                    () -> lease.id() + " holds " + lease.targets() + " after entry " + commit.index() + " in spite of "
                            + now());
        }
    }

    private void note(Command command, Result result) {
        if (!(result instanceof Result.Done done)) {
            return;
        }
        List<Permission> changed = new ArrayList<>(now());
        if (command instanceof AccessCommand.AddPermission add && add.role().equals(role)) {
            changed.remove(add.permission());
            changed.add(add.permission());
        } else if (command instanceof AccessCommand.RemovePermission remove
                && remove.role().equals(role)) {
            changed.remove(remove.permission());
        } else {
            return;
        }
        permissions.merge(done.revision().value(), changed, (before, after) -> before); // an answer given again
    }

    private void judge(Commit commit, Command command, Result result, boolean isAllowed) {
        boolean isDenied = result instanceof Refused refused && refused.code() == ErrorCode.PERMISSION_DENIED;
        boolean isDone = !(result instanceof Refused);
        allowed += isDone ? 1 : 0;
        denied += isDenied ? 1 : 0;
        // One that is sent again is answered as the first time.
        violations.require(
                isAllowed ? !isDenied || wasEver(command, false) : !isDone || wasEver(command, true),
                GUARANTEE,
                () -> command + " in entry " + commit.index() + " is answered " + result + ", with " + now());
    }

    private boolean wasEver(Command command, boolean isAllowed) {
        return permissions.values().stream()
                .anyMatch(then -> isAllowed
                        == (command instanceof ElementCommand element
                                ? isAllowed(then, Right.WRITE, element.path(), false)
                                : mayHold(then, ((LeaseCommand.Acquire) command).targets())));
    }

    /** A watcher was told of something. One that resumes reads the history with the rights that it has by then. */
    public void told(String who, long revision, AbsolutePath path) {
        List<Permission> then = permissions.floorEntry(revision).getValue();
        boolean gotRightSince = permissions.tailMap(revision, false).values().stream()
                .anyMatch(later -> isAllowed(later, Right.WATCH, path, false));
        violations.require(
                isAllowed(then, Right.WATCH, path, false) || gotRightSince,
                GUARANTEE,
                () -> who + " is told of " + path + " at " + revision + " in spite of " + then);
    }

    /** The same for an event. A prefix lock is visible to those who may watch anything that it covers. */
    public void told(String who, WatchEvent event) {
        long revision = event.revision().value();
        AbsolutePath covered = event.target() == null || event.target().scope() != Scope.PREFIX
                ? event.path()
                : permissions.tailMap(permissions.floorKey(revision), true).values().stream()
                        .flatMap(rules -> rules.stream()
                                .map(Permission::path)
                                .filter(path ->
                                        path.startsWith(event.path()) && isAllowed(rules, Right.WATCH, path, false)))
                        .findFirst()
                        .orElse(event.path());
        told(who, revision, covered);
    }

    private List<Permission> now() {
        return permissions.lastEntry().getValue();
    }

    private boolean mayHold(List<Target> targets) {
        return mayHold(now(), targets);
    }

    private static boolean mayHold(List<Permission> then, List<Target> targets) {
        return targets.stream()
                .allMatch(target -> isAllowed(then, Right.LOCK, target.path(), target.scope() == Scope.PREFIX));
    }

    private static boolean isAllowed(List<Permission> then, Right right, AbsolutePath path, boolean below) {
        int depth = 0;
        boolean isDenied = false;
        for (Permission permission : then) {
            if (!permission.rights().contains(right)) {
                continue;
            }
            AbsolutePath from = permission.path();
            if (below && !permission.allowed() && from.startsWith(path)) {
                return false;
            }
            if (path.startsWith(from) && from.depth() >= depth) {
                isDenied = !permission.allowed() || (isDenied && from.depth() == depth);
                depth = from.depth();
            }
        }
        return !isDenied;
    }
}
