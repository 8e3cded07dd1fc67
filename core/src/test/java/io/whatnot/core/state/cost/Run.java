package io.whatnot.core.state.cost;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.PruneCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.TokenKey;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Transaction.Operation;
import io.whatnot.core.model.User;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.cost.Shape.Ending;
import io.whatnot.core.state.cost.Shape.Group;
import io.whatnot.core.state.cost.Shape.Size;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Plays a {@link Shape} at one size. An owner whose request is granted or refused releases all that it has. So in the end,
 * nothing may wait: a request that is left was forgotten, or is in a deadlock that nobody broke.
 */
@SuppressWarnings("NullAway") // null stands for none
final class Run {
    private static final String NAMESPACE = "n";
    private static final String USER = "root";
    private static final int OWNERS_OF_A_SESSION = 50;
    private static final long STAGE_MILLIS = 10_000;

    /** A run that needs more of them ends its sessions instead, because each search looks at the whole state. */
    private static final int SEARCHES_MAX = 30;

    private final Shape shape;
    private final int size;
    private final Leader leader;
    private final Map<Long, Client> clients = new TreeMap<>();
    private final Map<LeaseId, Member> asking = new HashMap<>();
    private final List<List<Member>> members = new ArrayList<>();

    /** The groups in the order in which they go away. */
    private final List<Integer> stages = new ArrayList<>();

    private final List<Member> finished = new ArrayList<>();
    private boolean mayFinish;

    private final class Client {
        final long session;
        final List<Long> ended = new ArrayList<>();
        long sequence;

        Client(long ttlMillis) {
            SessionCommand.Open open = new SessionCommand.Open(new Secret(0, clients.size() + 1), ttlMillis, "", USER);
            session = ((Result.Opened) leader.answer(new Request(0, 0, 0, List.of(), "", open))).session();
            clients.put(session, this);
        }

        LeaseId send(String owner, Command command) {
            sequence++;
            List<Long> acknowledged = ended.subList(Math.max(0, ended.size() - 100), ended.size());
            leader.submit(new Request(session, sequence, sequence, List.copyOf(acknowledged), owner, command));
            acknowledged.clear();
            return new LeaseId(session, sequence);
        }
    }

    private static final class Member {
        Client client;
        String owner;
        LeaseId held;
        LeaseId asked;

        void giveUp(LeaseId id) {
            if (id != null) {
                client.send(owner, new LeaseCommand.Cancel(id.sequence()));
            }
        }

        void finish() {
            giveUp(asked);
            giveUp(held);
            asked = null;
            held = null;
        }
    }

    Run(Shape shape, int size) {
        this.shape = shape;
        this.size = size;
        this.leader = new Leader(shape.batch(), this::observe);
    }

    /** Plays it, and returns the leader with its counts. */
    Leader play() {
        Client operator = begin();
        ask();
        doChore(operator);
        leader.drain();
        leader.hasNamespace = leader.state().elements().hasNamespace(NAMESPACE);
        mayFinish = true;
        for (int stage = 0; stage < stages.size(); stage++) {
            end(stages.get(stage), stage);
            settle();
        }
        for (int g = 0; g < members.size(); g++) {
            // A client gives up a recalled lease also while it waits. And nobody detects a deadlock in a larger pool.
            Group group = shape.groups().get(g);
            if (group.isCached() || group.holds().stream().anyMatch(Target::isClaim)) {
                members.get(g).forEach(member -> member.giveUp(member.held));
            }
        }
        members.forEach(all -> all.stream().filter(member -> !isWaiting(member)).forEach(Member::finish));
        settle();
        if (leader.searches < SEARCHES_MAX && leader.state().locks().waitingCount() > 0) {
            throw new AssertionError(
                    leader.state().locks().waitingCount() + " requests still wait at size " + size + ": " + shape);
        }
        leader.passTo(2 * SessionCommand.TTL_MILLIS_MAX);
        leader.drain();
        if (leader.state().locks().leaseCount() > 0 || leader.state().sessions().count() > 0) {
            throw new AssertionError("leases or sessions are left at size " + size + ": " + shape);
        }
        return leader;
    }

    private Client begin() {
        leader.answer(new Request(
                0,
                0,
                0,
                List.of(),
                "",
                new ClusterCommand.BeginAccess(
                        List.of(new Role(Role.ADMINISTRATOR, List.of(Permission.EVERYTHING))),
                        List.of(new User(USER, List.of(Role.ADMINISTRATOR), null)),
                        new TokenKey("A".repeat(43) + "="))));
        Client operator = new Client(SessionCommand.TTL_MILLIS_MAX);
        operator.send("", new AdminCommand.ChangeSettings(List.of(new AdminCommand.Setting("waitersMax", 100_000))));
        operator.send("", new PoolCommand.Create(NAMESPACE, path(Shape.POOLS.get(0)), 1, false, false, 0));
        operator.send("", new PoolCommand.Create(NAMESPACE, path(Shape.POOLS.get(1)), 5, false, false, 0));
        leader.drain();
        IntStream.range(0, shape.groups().size()).forEach(stages::add);
        Collections.shuffle(stages, new Random(shape.order()));
        for (int g = 0; g < shape.groups().size(); g++) {
            members.add(hold(g));
        }
        leader.drain();
        return operator;
    }

    private List<Member> hold(int g) {
        Group group = shape.groups().get(g);
        List<Member> all = new ArrayList<>();
        Client client = null;
        boolean isWide = group.size() == Size.WIDE;
        for (int i = 0; i < (group.size() == Size.ONE ? 1 : isWide ? size / 25 : size); i++) {
            if (i == 0 || isWide || (i % OWNERS_OF_A_SESSION == 0 && group.size() == Size.MANY)) {
                client = new Client(millisUntil(g, Ending.EXPIRE));
            }
            Member member = new Member();
            member.client = client;
            member.owner = group.size() == Size.MANY ? "owner " + i : "owner";
            if (!group.holds().isEmpty()) {
                member.held = client.send(
                        member.owner,
                        new LeaseCommand.Acquire(
                                NAMESPACE, targets(group.holds(), g, i, "held"), 0, 0, "", group.isCached(), 0));
            }
            all.add(member);
        }
        return all;
    }

    /** The time until a group's stage if it ends in this way; otherwise longer than any run. */
    private long millisUntil(int g, Ending ending) {
        return shape.groups().get(g).ending() == ending
                ? (stages.indexOf(g) + 1) * STAGE_MILLIS
                : SessionCommand.TTL_MILLIS_MAX;
    }

    private void ask() {
        int groups = members.size();
        for (int n = 0; n < groups * size; n++) {
            int g = shape.isInterleaved() ? n % groups : n / size;
            int i = shape.isInterleaved() ? n / groups : n % size;
            Group group = shape.groups().get(g);
            if (i < members.get(g).size() && !group.asks().isEmpty()) {
                Member member = members.get(g).get(i);
                boolean waits = group.size() != Size.ONE_AS_MANY || i == 0;
                member.asked = member.client.send(
                        member.owner,
                        new LeaseCommand.Acquire(
                                NAMESPACE,
                                targets(group.asks(), g, i, "asked"),
                                0,
                                waits ? millisUntil(g, Ending.TIME_OUT) : 0,
                                ""));
                asking.put(member.asked, member);
            }
        }
        leader.drain();
    }

    private List<Target> targets(List<Target> patterns, int g, int i, String use) {
        Map<String, Target> targets = new TreeMap<>();
        for (Target pattern : patterns) {
            String path = pattern.path()
                    .toString()
                    .replace("#", "" + i)
                    .replace("<", "" + (i - 1))
                    .replace("%", "" + (i + 3 * targets.size()) % 10)
                    .replace("@", use + g + "-" + i);
            targets.put(path, new Target(path(path), pattern.scope(), pattern.mode(), pattern.slots(), null));
        }
        List<Target> all = new ArrayList<>();
        while (shape.groups().get(g).size() == Size.WIDE && all.size() + targets.size() < LeaseCommand.TARGETS_MAX) {
            all.add(Target.element("/wide/" + use + g + "-" + i + "/" + all.size()));
        }
        all.addAll(targets.values());
        return all;
    }

    private void doChore(Client operator) {
        switch (shape.chore()) {
            case NONE -> {}
            case PUTS_AND_DELETES -> {
                forEachPath("/d", path -> operator.send("", put(path + "/child", 0, false)));
                forEachPath("/a", path -> operator.send("", put(path, 0, false)));
                forEachPath("/d", path -> operator.send("", delete(path)));
                forEachPath("/d", path -> operator.send("", delete("/a")));
            }
            case TRANSACTIONS ->
                forEachPath(
                        "/d",
                        path -> operator.send(
                                "",
                                new Transaction(
                                        NAMESPACE,
                                        List.of(),
                                        List.of(
                                                new Operation.Change(put(path, 0, false)),
                                                new Operation.Change(put(path.replace("/d", "/b"), 0, false))),
                                        List.of())));
            case EXPIRING_ELEMENTS -> forEachPath("/d", path -> operator.send("", put(path, STAGE_MILLIS, false)));
            case EPHEMERAL_ELEMENTS -> {
                Client keeper = new Client(STAGE_MILLIS);
                forEachPath("/d", path -> keeper.send("", put(path, 0, true)));
            }
            case PRUNING -> {
                forEachPath("/d", path -> operator.send("", put(path, 0, false)));
                operator.send("", new PruneCommand.SetPolicy(NAMESPACE, path("/d"), STAGE_MILLIS, false, 0));
            }
            case CHANGES_OF_RIGHTS -> {
                Permission noLocks = new Permission(false, Set.of(Right.LOCK), "*", path("/b"));
                operator.send("", new AccessCommand.AddPermission("limited", noLocks));
                operator.send("", new AccessCommand.GrantRole(USER, "limited"));
            }
            case RESIZING ->
                Shape.POOLS.forEach(pool -> IntStream.of(3, size, 1)
                        .forEach(slots -> operator.send("", new PoolCommand.Resize(NAMESPACE, path(pool), slots, 0))));
            case SWITCHING_DEADLOCK_BREAK ->
                Stream.of(false, true)
                        .forEach(on -> operator.send("", new AdminCommand.SwitchDeadlockBreak(NAMESPACE, on)));
            case DROP -> operator.send("", new AdminCommand.DropNamespace(NAMESPACE));
        }
    }

    private void forEachPath(String parent, Consumer<String> action) {
        IntStream.range(0, size).forEach(i -> action.accept(parent + "/" + i));
    }

    private static ElementCommand put(String path, long ttlMillis, boolean ephemeral) {
        return new ElementCommand.Put(
                NAMESPACE, path(path), Value.of("v"), ttlMillis, ephemeral, ElementCommand.Condition.NONE, 0);
    }

    private static ElementCommand delete(String path) {
        return new ElementCommand.Delete(NAMESPACE, path(path), true, ElementCommand.Condition.NONE, 0);
    }

    private static AbsolutePath path(String text) {
        return AbsolutePath.parse(text);
    }

    private void end(int g, int stage) {
        Ending ending = shape.groups().get(g).ending();
        List<Member> group = new ArrayList<>(members.get(g));
        if (ending == Ending.RELEASE_BACKWARDS || ending == Ending.CANCEL_BACKWARDS) {
            Collections.reverse(group);
        }
        switch (ending) {
            case RELEASE, RELEASE_BACKWARDS ->
                group.stream().filter(member -> !isWaiting(member)).forEach(Member::finish);
            case CANCEL, CANCEL_BACKWARDS -> group.forEach(Member::finish);
            case CLOSE ->
                group.stream()
                        .map(member -> member.client)
                        .distinct()
                        .forEach(client -> client.send("", new SessionCommand.Close()));
            case TIME_OUT, EXPIRE -> {}
        }
        leader.passTo((stage + 1) * STAGE_MILLIS + 1);
    }

    private boolean isWaiting(Member member) {
        return member.asked != null && leader.state().locks().waiting(member.asked) != null;
    }

    private void settle() {
        finished.forEach(Member::finish);
        finished.clear();
        do {
            leader.drain();
        } while (leader.searches < SEARCHES_MAX && leader.searchForCycles());
    }

    private void observe(Applied applied) {
        for (Applied.Push push : applied.pushes()) {
            Client client = clients.get(push.id().session());
            if (push.result() instanceof Result.Refused && push.id().sequence() != 0) {
                client.ended.add(push.id().sequence());
            }
            Member member = asking.remove(push.id());
            if (member != null && mayFinish) {
                member.finish();
            } else if (member != null) {
                finished.add(member);
            }
        }
        for (Result result : applied.results()) {
            if (result instanceof Result.Refused refused && refused.code() == ErrorCode.INTERNAL) {
                throw new AssertionError(refused + " at size " + size + ": " + shape);
            }
        }
    }
}
