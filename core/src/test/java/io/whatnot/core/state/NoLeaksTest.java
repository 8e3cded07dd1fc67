package io.whatnot.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.PruneCommand;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Transaction.Compare;
import io.whatnot.core.model.Transaction.Operation;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.rules.Views;
import io.whatnot.core.testing.Seeds;
import io.whatnot.core.testing.Steps;
import io.whatnot.core.testing.TestSize;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Two states that differ only in what a user may not read give that user the same answers, apart from what blocks the
 * user's own request, and from counters. Other users do different things in two clusters; a step that the user could read
 * is taken back. The user sends the same random queries and commands to both.
 */
class NoLeaksTest {
    /** What counts hidden things too: elements and bytes, the claims of a pool, and places in a queue. */
    private static final Pattern COUNTERS =
            Pattern.compile("\\b(elements|used|claims|waiting|position)=(\\d+|OptionalLong\\[\\d+])"
                    + "|(?<=NamespaceView\\[name=., )createRevision=[^,]+");

    @Test
    void statesThatDifferOnlyInWhatAUserMayNotReadGiveTheSameAnswers(TestInfo test) {
        Seeds.of(test).run(TestSize.of(20, 1_500), (seed, steps) -> new Run(seed, steps).play());
    }

    private static final class Run {
        private final SplittableRandom random;
        private final Steps steps;
        private final Twins twins;
        private final Client ann;
        private final List<Client> others;
        /** Whether the states must also agree in what can block ann, so that all commands can be compared. */
        private final boolean comparesCommands;
        /** Whether nearly all commands are locks, so that there are queues and deadlocks. */
        private final boolean locksMostly;

        Run(long seed, Steps steps) {
            this.random = new SplittableRandom(seed);
            this.steps = steps;
            this.comparesCommands = random.nextBoolean();
            this.locksMostly = random.nextBoolean();
            int level = random.nextInt(3) == 0 ? FeatureLevel.STRICTER_ACCESS : FeatureLevel.NEWEST;
            Machine start = new Machine().found(level).controlAccess("root");
            Client root = start.openAs("root");
            for (int rules = 1 + random.nextInt(4); rules > 0; rules--) {
                Permission permission = permission(rules == 1);
                steps.add(permission);
                root.send(new AccessCommand.AddPermission("team", permission));
            }
            root.grant("ann", "team");
            root.createNamespace();
            root.set("namespacesByUse", random.nextInt(2));
            this.ann = start.openAs("ann");
            this.others = List.of(start.openAs("root"), start.openAs("root"), start.openAs("root"));
            others.forEach(other -> other.register("/")); // a session has a role from its first command on
            this.twins = new Twins(start.state());
        }

        private Permission permission(boolean isMain) {
            EnumSet<Right> rights = EnumSet.allOf(Right.class);
            Right kept = isMain ? Right.LOCK : oneOf(List.of(Right.values()));
            rights.removeIf(right -> right != kept && random.nextInt(isMain ? 5 : 2) == 0);
            AbsolutePath path = isMain ? Twins.PATHS.get(oneOf(List.of(0, 1, 1, 4, 4, 5))) : path();
            return new Permission(
                    isMain || random.nextBoolean(), rights, isMain ? "n" : oneOf(List.of("n", "m")), path);
        }

        void play() {
            for (int step = 0; step < 50; step++) {
                othersAct();
                twins.nextStep();
                ask(query());
                ask(query());
                command(random.nextInt(4) == 0 ? probe() : command());
            }
        }

        private void othersAct() {
            twins.nextStep();
            Client who = oneOf(others);
            Command here = command();
            Command there = random.nextBoolean() ? here : random.nextBoolean() ? varied(here) : command();
            String owner = oneOf(List.of("x", "y"));
            State left = twins.left.state();
            State right = twins.right.state();
            twins.send(twins.left, who, owner, here);
            twins.send(twins.right, who, owner, there);
            if (keepsOrTakesBack(left, right)) {
                steps.add(who.session() + "." + twins.sequence() + " " + owner + ": " + here + " | " + there);
            }
        }

        private boolean keepsOrTakesBack(State left, State right) {
            boolean keeps = twins.readTheSame() && (!comparesCommands || twins.blockTheSame());
            if (!keeps) {
                twins.left.fallBackTo(left);
                twins.right.fallBackTo(right);
            }
            return keeps;
        }

        private void ask(Query query) {
            Result left = twins.left.askAs("ann", query);
            Result right = twins.right.askAs("ann", query);
            assertThat(text(settled(left, query))).as("%s", query).isEqualTo(text(settled(right, query)));
        }

        private void command(Command command) {
            twins.nextStep();
            State leftBefore = twins.left.state();
            State rightBefore = twins.right.state();
            boolean sameObstacles = twins.blockTheSame();
            Result left = twins.send(twins.left, ann, "x", command);
            Result right = twins.send(twins.right, ann, "x", command);
            boolean deadlock = showsOnlyReadableWaits(left, twins.left);
            deadlock |= showsOnlyReadableWaits(right, twins.right);
            boolean onlyReads = command instanceof Transaction transaction
                    && transaction.then().stream().allMatch(Operation.Get.class::isInstance);
            if (!deadlock && (sameObstacles || onlyReads) && !dependsOnQueue(left, right)) {
                assertThat(text(left)).as("%s", command).isEqualTo(text(right));
            }
            if (keepsOrTakesBack(leftBefore, rightBefore)) {
                steps.add("ann " + twins.sequence() + ": " + command);
            }
        }

        /** Whether a request may pass an earlier one depends on who waits for whom, also at hidden paths. */
        private static boolean dependsOnQueue(Result left, Result right) {
            return (left + " " + right).contains("waiting=true");
        }

        /** Whether the result is a deadlock. Its first wait says what blocks the request; all others must be readable. */
        private boolean showsOnlyReadableWaits(Result result, Machine machine) {
            if (!(result instanceof Result.Refused refused)
                    || !(refused.detail() instanceof Detail.Deadlock deadlock)) {
                return false;
            }
            for (Detail.Wait wait : deadlock.cycle().subList(1, deadlock.cycle().size())) {
                requireReadable(wait.request(), machine);
                requireReadable(wait.held(), machine);
            }
            assertThat(refused.message().split(" wants ", -1))
                    .hasSize(deadlock.cycle().size() + 1);
            return true;
        }

        private void requireReadable(Blocker blocker, Machine machine) {
            assertThat(blocker.holder().user().equals("ann")
                            || twins.mayRead(
                                    Objects.requireNonNull(Views.namespaceOf(machine.state(), blocker.id())),
                                    blocker.target()))
                    .as("ann may read %s", blocker)
                    .isTrue();
        }

        /** Leaves out the blockers that are own, or that depend on the order of a queue or on the free slots of a pool. */
        private Result settled(Result result, Query query) {
            if (result instanceof Result.Locks locks && query instanceof Query.Locks asked) {
                return new Result.Locks(
                        locks.revision(), 0, locks.held(), settled(asked.namespace(), locks.waiting()), locks.more());
            }
            if (result instanceof Result.Pool pool && query instanceof Query.Pool asked) {
                return new Result.Pool(
                        pool.revision(), pool.pool(), pool.held(), settled(asked.namespace(), pool.waiting()));
            }
            if (result instanceof Result.SessionTrace trace) {
                List<Result.Traced> own = trace.requests().stream()
                        .map(each -> new Result.Traced(each.namespace(), each.targets(), each.request(), 0, List.of()))
                        .toList();
                return new Result.SessionTrace(trace.revision(), trace.session(), 0, 0, own, trace.more());
            }
            return result;
        }

        private List<Result.Waiting> settled(String namespace, List<Result.Waiting> queue) {
            List<Result.Waiting> settled = new ArrayList<>();
            for (Result.Waiting each : queue) {
                assertThat(each.blockers()).allMatch(blocker -> twins.mayRead(namespace, blocker.target()));
                settled.add(new Result.Waiting(
                        each.request(),
                        each.position(),
                        each.blockers().stream()
                                .filter(blocker ->
                                        !blocker.waiting() && !blocker.target().isClaim())
                                .toList()));
            }
            return settled;
        }

        private static String text(Result result) {
            return COUNTERS.matcher(result.toString()).replaceAll("#");
        }

        // ---- random requests

        private Query query() {
            String namespace = namespace();
            AbsolutePath path = path();
            int limit = oneOf(List.of(1, 2, 100));
            return switch (random.nextInt(16)) {
                case 0 -> new Query.Get(namespace, path);
                case 1 -> new Query.Closest(namespace, path);
                case 2, 3, 4 -> new Query.List(namespace, path, random.nextBoolean(), true, path, limit, 0);
                case 5 -> new Query.Pool(namespace, path, limit);
                case 6 ->
                    oneOf(List.of(
                            new Query.Pools(namespace, null, limit), new Query.PrunePolicies(namespace, null, limit)));
                case 7 -> oneOf(List.of(new Query.Namespaces(), new Query.Settings(), new Query.WhoAmI()));
                case 8 -> new Query.Sessions(0, limit);
                case 9 -> new Query.SessionTrace(session(), 0, limit);
                case 10, 11 -> new Query.Locks(namespace, AbsolutePath.ROOT, Scope.PREFIX, limit);
                default -> new Query.Locks(namespace, path, oneOf(List.of(Scope.values())), limit);
            };
        }

        /** A command that names a lease of either cluster, or a session. */
        private Command probe() {
            List<LeaseId> ids = new ArrayList<>(List.of(new LeaseId(session(), 1)));
            State state = oneOf(List.of(twins.left, twins.right)).state();
            state.locks.leases().forEach(lease -> ids.add(lease.value().id()));
            state.locks.waiting().forEach(request -> ids.add(request.value().id()));
            return switch (random.nextInt(5)) {
                case 0, 1 -> new AdminCommand.Revoke(oneOf(ids));
                case 2 -> new AdminCommand.EndSession(session());
                default -> new Transaction(namespace(), List.of(new Compare.Held(oneOf(ids))), List.of(), List.of());
            };
        }

        private Command command() {
            String namespace = namespace();
            AbsolutePath path = path();
            AbsolutePath below = oneOf(Twins.PATHS.subList(1, Twins.PATHS.size()));
            return switch (locksMostly && random.nextInt(8) != 0 ? -1 : random.nextInt(18)) {
                case 0, 1, 2 -> put(namespace, below);
                case 3 -> new ElementCommand.Register(namespace, path, 0);
                case 4 -> new ElementCommand.Delete(namespace, below, random.nextBoolean(), condition(), 0);
                case 5, 6 ->
                    new PoolCommand.Create(
                            namespace, path, 1 + random.nextInt(2), random.nextBoolean(), random.nextInt(4) == 0, 0);
                case 7 ->
                    oneOf(List.of(
                            new PoolCommand.Resize(namespace, path, 2, 0), new PoolCommand.Remove(namespace, path, 0)));
                case 8 ->
                    oneOf(List.of(
                            new PruneCommand.SetPolicy(namespace, path, 60_000, false, 0),
                            new PruneCommand.RemovePolicy(namespace, path, 0),
                            new PruneCommand.Touch(namespace, path)));
                case 9 ->
                    random.nextInt(8) == 0
                            ? new NamespaceCommand.Drop(namespace)
                            : new NamespaceCommand.Create(namespace);
                case 10 ->
                    new Transaction(
                            namespace,
                            random.nextBoolean() ? List.of() : List.of(new Compare.Registered(path, true)),
                            List.of(
                                    random.nextBoolean()
                                            ? new Operation.Get(below)
                                            : new Operation.Change(put(namespace, below))),
                            List.of());
                case 11, 12 -> acquire(namespace, List.of(Target.claim(path, 1)));
                case 13 -> new LeaseCommand.Cancel(twins.sequence() - 1 - random.nextInt(10));
                default ->
                    acquire(namespace, random.nextInt(4) == 0 ? twoTargets(target(path())) : List.of(target(below)));
            };
        }

        /** A lock that keeps its first target, so that a readable lease has different hidden parts. */
        private Command varied(Command command) {
            return command instanceof LeaseCommand.Acquire lock && !lock.isClaim()
                    ? new LeaseCommand.Acquire(
                            lock.namespace(), twoTargets(lock.targets().get(0)), 0, lock.waitMillis(), lock.label())
                    : command;
        }

        private List<Target> twoTargets(Target first) {
            Target second = target(path());
            return second.overlaps(first) ? List.of(first) : List.of(first, second);
        }

        private Command acquire(String namespace, List<Target> targets) {
            long wait = random.nextInt(5) == 0 ? 0 : Client.WAIT;
            return new LeaseCommand.Acquire(namespace, targets, 0, wait, "label " + random.nextInt(100));
        }

        private Target target(AbsolutePath path) {
            return new Target(
                    path,
                    random.nextInt(6) == 0 ? Scope.PREFIX : Scope.ELEMENT,
                    random.nextInt(5) == 0 ? Mode.SHARED : Mode.EXCLUSIVE);
        }

        private ElementCommand put(String namespace, AbsolutePath path) {
            Value value = Value.of("value " + random.nextInt(100));
            return new ElementCommand.Put(namespace, path, value, 0, random.nextInt(8) == 0, condition(), 0);
        }

        private Condition condition() {
            return random.nextInt(4) == 0 ? new Condition(false, 1, 0, false) : Condition.NONE;
        }

        private long session() {
            return ann.session() + random.nextInt(others.size() + 2);
        }

        private String namespace() {
            return random.nextInt(5) == 0 ? oneOf(Twins.NAMESPACES) : "n";
        }

        private AbsolutePath path() {
            return oneOf(Twins.PATHS);
        }

        private <T> T oneOf(List<? extends T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
