package io.whatnot.core.state;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.access.Rights;
import io.whatnot.core.state.lock.Pools;
import io.whatnot.core.state.queries.Disclosure;
import io.whatnot.core.state.tree.Element;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Two clusters with the same users and sessions, and what the user "ann" may know of each. This is worked out from the
 * user's rights at each path of a small tree, without {@code Viewer}.
 */
final class Twins {
    static final List<String> NAMESPACES = List.of("n", "m", "h");
    static final List<AbsolutePath> PATHS = Stream.of("/", "/a", "/a/x", "/a/y", "/b", "/b/x", "/b/y", "/c")
            .map(AbsolutePath::parse)
            .toList();

    final Machine left = new Machine();
    final Machine right = new Machine();
    private final Rights rights;
    private final Set<Pools.Place> readable = new HashSet<>();
    private final Set<Pools.Place> aboveReadable = new HashSet<>();
    private final Set<Pools.Place> near = new HashSet<>();
    private long sequence = 1_000;

    /** Both begin with this state. */
    Twins(State start) {
        left.fallBackTo(start);
        right.fallBackTo(start);
        rights = start.access().rights("ann");
        for (String namespace : NAMESPACES) {
            for (AbsolutePath path : PATHS) {
                List<Pools.Place> way = PATHS.stream()
                        .filter(path::startsWith)
                        .map(above -> new Pools.Place(namespace, above))
                        .toList();
                if (rights.allows(Right.READ, namespace, path)) {
                    readable.add(new Pools.Place(namespace, path));
                    aboveReadable.addAll(way);
                }
                if (Stream.of(Right.values()).anyMatch(each -> rights.allows(each, namespace, path))) {
                    near.addAll(way);
                }
            }
        }
    }

    /** The sequence of the latest step. */
    long sequence() {
        return sequence;
    }

    /** Begins a step. Both clusters get the same revision, so that revisions and tokens can be compared too. */
    void nextStep() {
        sequence++;
        left.plant(state -> state.revision = sequence * 1_000);
        right.plant(state -> state.revision = sequence * 1_000);
    }

    /** Sends a command as a node does, and returns what its client is told. */
    Result send(Machine machine, Client client, String owner, Command command) {
        Request request = Disclosure.forLog(
                machine.state(), new Request(client.session(), sequence, sequence, List.of(), owner, command));
        Result result = machine.send(request);
        return Disclosure.answer(machine.state(), request, result);
    }

    boolean readTheSame() {
        return readable(left.state()).equals(readable(right.state()));
    }

    /** Whether they also agree in all that can block a command which ann has the right to send. */
    boolean blockTheSame() {
        return inTheWay(left.state()).equals(inTheWay(right.state()));
    }

    /** Whether ann may read a path that the target locks. */
    boolean mayRead(String namespace, Target target) {
        return mayRead(namespace, target.path(), target.scope() == Scope.PREFIX);
    }

    private boolean mayRead(String namespace, AbsolutePath path, boolean below) {
        return (below ? aboveReadable : readable).contains(new Pools.Place(namespace, path));
    }

    /** Whether ann has any right at the path, or below it. */
    private boolean isNear(String namespace, AbsolutePath path) {
        return near.contains(new Pools.Place(namespace, path));
    }

    private record Lock(LeaseId id, boolean waits, String namespace, List<Target> targets, String label, boolean own) {}

    private static List<Lock> locks(State state) {
        List<Lock> all = new ArrayList<>();
        state.locks.leases().forEach(each -> {
            var lease = each.value();
            all.add(new Lock(
                    lease.id(),
                    false,
                    lease.namespace(),
                    lease.targets(),
                    lease.label() + lease.owner() + lease.token(),
                    isAnns(state, lease.id())));
        });
        state.locks.waiting().forEach(each -> {
            var request = each.value();
            all.add(new Lock(
                    request.id(),
                    true,
                    request.namespace(),
                    request.targets(),
                    request.label() + request.owner(),
                    isAnns(state, request.id())));
        });
        return all;
    }

    private static boolean isAnns(State state, LeaseId id) {
        return state.sessions.require(id.session()).actor().user().equals("ann");
    }

    private List<Object> readable(State state) {
        List<Object> facts = new ArrayList<>();
        for (String namespace : NAMESPACES) {
            facts.add(rights.allowsSomewhere(namespace) && state.elements.hasNamespace(namespace));
            for (AbsolutePath path : PATHS) {
                var pool = state.locks.pools().at(new Pools.Place(namespace, path));
                var policy = state.policies.at(namespace, path);
                facts.add(mayRead(namespace, path, false) ? element(state, namespace, path) : "");
                facts.add(
                        pool != null && mayRead(namespace, path, pool.prefix())
                                ? pool.size() + " " + pool.prefix()
                                : "");
                facts.add(policy != null && mayRead(namespace, path, true) ? policy.idleAfterMillis() : "");
            }
        }
        state.sessions.all().forEach(each -> {
            if (each.value().actor().user().equals("ann")) {
                facts.add(each.value().ephemerals().size());
            }
        });
        for (Lock lock : locks(state)) {
            List<Target> targets = lock.targets.stream()
                    .filter(target -> lock.own || mayRead(lock.namespace, target))
                    .toList();
            if (!targets.isEmpty()) {
                facts.add(new Lock(lock.id, lock.waits, lock.namespace, targets, lock.label, lock.own));
            }
        }
        return facts;
    }

    private List<Object> inTheWay(State state) {
        List<Object> facts = new ArrayList<>();
        for (String namespace : NAMESPACES) {
            for (AbsolutePath path : PATHS) {
                if (isNear(namespace, path)) {
                    var pool = state.locks.pools().at(new Pools.Place(namespace, path));
                    facts.add(element(state, namespace, path));
                    facts.add(pool == null ? "" : pool.size() + " " + pool.prefix());
                    facts.add(state.policies.at(namespace, path) != null);
                }
                if (rights.allows(Right.WRITE, namespace, path) || rights.allows(Right.DELETE, namespace, path)) {
                    facts.add(
                            element(state, namespace, path).equals("")
                                    ? 0
                                    : state.elements.countBelow(namespace, path));
                }
            }
        }
        for (Lock lock : locks(state)) {
            if (lock.targets.stream()
                    .anyMatch(target ->
                            isNear(lock.namespace, Objects.requireNonNullElse(target.pool(), target.path())))) {
                facts.add(lock);
            }
        }
        return facts;
    }

    private static Object element(State state, String namespace, AbsolutePath path) {
        Element element = state.elements.hasNamespace(namespace) ? state.elements.get(namespace, path) : null;
        return element == null ? "" : element;
    }
}
