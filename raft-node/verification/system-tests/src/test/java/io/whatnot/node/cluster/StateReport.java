package io.whatnot.node.cluster;

import io.whatnot.client.Consistency;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes all that a node has of {@link SampleData}, one fact a line. The first word of a line is its kind. The same
 * code runs with the SDK of a release and with today's, so the lines can be compared. They have no remaining times.
 */
final class StateReport {
    private final List<String> lines = new ArrayList<>();
    private final Set<Long> sessions = new TreeSet<>();

    private StateReport() {}

    static List<String> of(NamespaceManager client, boolean accessControl) throws InterruptedException {
        StateReport report = new StateReport();
        for (Result.SettingView setting : client.admin().settings()) {
            report.add("setting %s %s", setting.name(), setting.value());
        }
        for (Result.NamespaceView namespace : client.namespaces()) {
            report.add("namespace %s deadlockBreak=%s", namespace.name(), namespace.deadlockBreak());
            report.addElements(client.namespace(namespace.name()));
            report.addLocks(client.namespace(namespace.name()));
        }
        for (long session : report.sessions) {
            Result.SessionTrace trace = client.admin().sessionTrace(session, Consistency.LINEARIZABLE);
            report.add("session %s name=%s ttl=%s", session, trace.session().name(), trace.ttlMillis());
        }
        if (accessControl) {
            report.addUsers(client);
        }
        NodeStatus node = client.nodes().get(0);
        report.add("revision %s", node.revision().value());
        report.add("epoch %s", node.revision().epoch());
        report.add("level %s", node.level());
        report.add("term %s", node.term());
        return report.lines;
    }

    /** The same with what etcd's API shows, and with which leases are cached. For releases from level 12 on. */
    static List<String> withKeys(NamespaceManager client, SampleKeys keys) throws InterruptedException {
        List<String> lines = new ArrayList<>(of(client, false));
        lines.addAll(keys.report());
        for (Blocker lease : client.namespace("shop").locks("/", Scope.PREFIX).held()) {
            lines.add("caching " + lease.id() + " " + lease.caching());
        }
        return lines;
    }

    /** The lines of these kinds. */
    static List<String> only(List<String> report, String... kinds) {
        return report.stream()
                .filter(line -> Stream.of(kinds).anyMatch(kind -> line.startsWith(kind + " ")))
                .toList();
    }

    /** The value of a kind that has one line: revision, epoch, level or term. */
    static long number(List<String> report, String kind) {
        return Long.parseLong(only(report, kind).get(0).substring(kind.length() + 1));
    }

    private void addElements(Namespace namespace) throws InterruptedException {
        List<ElementView> elements = new ArrayList<>(namespace.get("/").stream().toList());
        elements.addAll(namespace.subtree("/"));
        for (ElementView element : elements) {
            String where = namespace.name() + ":" + element.path();
            add(
                    "%s %s value=%s type=%s ttl=%s session=%s",
                    element.ephemeralSession() == 0 ? "element" : "ephemeral",
                    where,
                    HexFormat.of().formatHex(element.value().bytes()),
                    element.value().contentType(),
                    element.ttlMillis(),
                    element.ephemeralSession());
            add(
                    "version %s %s created=%s modified=%s by=%s/%s",
                    where,
                    element.version(),
                    element.createRevision().value(),
                    element.modRevision().value(),
                    element.actor().name(),
                    element.actor().session());
        }
        for (Result.PolicyView policy : namespace.prunePolicies()) {
            add(
                    "policy %s:%s idleAfter=%s retainValues=%s",
                    namespace.name(), policy.path(), policy.idleAfterMillis(), policy.retainValues());
        }
    }

    private void addLocks(Namespace namespace) throws InterruptedException {
        Result.Locks locks = namespace.locks("/", Scope.PREFIX);
        addRequests("lease " + namespace.name(), locks.held(), locks.waiting());
        for (String path : SampleData.POOLS) {
            Result.Pool pool = namespace.pool(path).describe();
            pool.pool()
                    .ifPresent(
                            it -> add("pool %s:%s size=%s prefix=%s", namespace.name(), path, it.size(), it.prefix()));
            addRequests("claim " + namespace.name(), pool.held(), pool.waiting());
        }
    }

    private void addRequests(String start, List<Blocker> held, List<Result.Waiting> waiting) {
        held.forEach(lease -> addRequest(start, lease, 0));
        waiting.forEach(request -> addRequest(start, request.request(), request.position()));
    }

    private void addRequest(String start, Blocker request, long position) {
        Target target = request.target();
        sessions.add(request.id().session());
        add(
                "%s:%s %s %s slots=%s id=%s %s owner=%s label=%s since=%s",
                start,
                target.path(),
                target.scope(),
                target.mode(),
                target.slots(),
                request.id(),
                request.waiting() ? "position=" + position : "held",
                request.owner(),
                request.label(),
                request.sinceMillis());
    }

    private void addUsers(NamespaceManager client) throws InterruptedException {
        boolean hasPrefixes = client.nodes().get(0).level() >= FeatureLevel.THIRTEENTH;
        for (Role role : client.access().roles()) {
            for (Permission permission : role.permissions()) {
                add(
                        "role %s allowed=%s %s:%s %s",
                        role.name(),
                        permission.allowed(),
                        permission.namespaces(),
                        permission.path() + (hasPrefixes && permission.startsWith() ? "*" : ""),
                        permission.rights().stream().map(Enum::name).collect(Collectors.joining(",")));
            }
        }
        for (Result.UserView user : client.access().users()) {
            add("user %s %s", user.name(), user.roles());
            add("password %s %s", user.name(), user.hasPassword());
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // the SDK of a release need not bring the annotation
    private void add(String format, Object... values) {
        lines.add(String.format(format, values));
    }
}
