package io.whatnot.node.cluster;

import static io.whatnot.core.model.ElementCommand.Condition.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.PruneCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.protocol.ResultCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A session that has the state machine refuse requests of many kinds. It acknowledges no answer, so the refusals stay in
 * the state, and the next digest covers them. The SDK would acknowledge each answer with its next request.
 */
final class RefusedRequests implements AutoCloseable {
    /** The cluster must have these settings, so that a few requests reach its limits. */
    static final Map<String, Long> LIMITS =
            Map.of("valueBytesMax", 100L, "elementsMax", 12L, "waitersMax", 2L, "eventsMax", 6L, "ownedMax", 10L);

    private static final long HOUR_MILLIS = 3_600_000;
    private static final Value VALUE = Value.of("x");

    private final RawClient client;
    private final String namespace;
    private long sequence;

    private RefusedRequests(RawClient client) {
        this.client = client;
        this.namespace = "refused-" + client.session();
    }

    /** Sends all requests through this node, and checks the code of each refusal. */
    static RefusedRequests sendTo(String endpoint) throws Exception {
        RefusedRequests requests = new RefusedRequests(RawClient.withSession(endpoint));
        requests.aboutNamespaces();
        requests.aboutElements();
        requests.aboutPools();
        requests.aboutLocks();
        requests.aboutAdministration();
        return requests;
    }

    private void aboutNamespaces() {
        refused(ErrorCode.NO_SUCH_NAMESPACE, new NamespaceCommand.Drop(namespace));
        accepted("", new NamespaceCommand.Create(namespace));
        refused(ErrorCode.NAMESPACE_EXISTS, new NamespaceCommand.Create(namespace));
    }

    /** Checks that the state still has the first refusal: without it, the cluster would now drop the namespace. */
    void assertStillKept() {
        assertRefusal(ErrorCode.NO_SUCH_NAMESPACE, send(1, "", new NamespaceCommand.Drop(namespace)));
    }

    private void aboutElements() {
        accepted("", put("/a/b", NONE));
        refused(ErrorCode.ELEMENT_EXISTS, put("/a/b", new Condition(true, 0, 0)));
        refused(ErrorCode.CONDITION_FAILED, put("/a/b", new Condition(false, 9, 0)));
        refused(ErrorCode.CONDITION_FAILED, put("/a/b", new Condition(false, 0, 9)));
        refused(ErrorCode.NO_SUCH_ELEMENT, put("/missing", Condition.PRESENT));
        refused(ErrorCode.NO_SUCH_ELEMENT, delete("/missing", false));
        refused(ErrorCode.NO_SUCH_ELEMENT, new PruneCommand.Touch(namespace, path("/missing")));
        refused(ErrorCode.HAS_CHILDREN, delete("/a", false));
        refused(ErrorCode.HAS_CHILDREN, new ElementCommand.Put(namespace, path("/a"), VALUE, 0, true, NONE, 0));
        accepted("", new ElementCommand.Put(namespace, path("/ttl"), VALUE, HOUR_MILLIS, false, NONE, 0));
        refused(ErrorCode.HAS_CHILDREN, put("/ttl/child", NONE));
        Transaction.Operation failing = new Transaction.Operation.Change(put("/a/b", new Condition(true, 0, 0)));
        refused(ErrorCode.ELEMENT_EXISTS, new Transaction(namespace, List.of(), List.of(failing), List.of()));

        Value large = Value.of("x".repeat(101));
        refused(ErrorCode.RESOURCE_EXHAUSTED, new ElementCommand.Put(namespace, path("/a"), large, 0, false, NONE, 0));
        accepted("", put("/a/b/c/d/e/f/g", NONE));
        refused(ErrorCode.RESOURCE_EXHAUSTED, delete("/a", true));
        refused(ErrorCode.RESOURCE_EXHAUSTED, put("/1/2/3/4/5/6", NONE));
    }

    private void aboutPools() {
        refused(ErrorCode.NO_SUCH_POOL, acquire(Target.claim(path("/pool"), 1), 0));
        refused(ErrorCode.NO_SUCH_POOL, new PoolCommand.Resize(namespace, path("/pool"), 3, 0));
        accepted("", new PoolCommand.Create(namespace, path("/pool"), 2, false, false, 0));
        refused(ErrorCode.POOL_EXISTS, new PoolCommand.Create(namespace, path("/pool"), 2, false, false, 0));
        refused(ErrorCode.CLAIM_TOO_LARGE, acquire(Target.claim(path("/pool"), 3), 0));
        // The state also keeps why a claim and a waiting request have ended.
        accepted("", acquire(Target.claim(path("/pool"), 2), 0));
        accepted("", acquire(Target.claim(path("/pool"), 1), HOUR_MILLIS));
        accepted("", new PoolCommand.Remove(namespace, path("/pool"), 0));
    }

    private void aboutLocks() {
        Target left = Target.element("/left");
        Target right = Target.element("/right");
        long lease = accepted("one", acquire(left, 0));
        accepted("two", acquire(right, 0));
        refused(ErrorCode.LOCKED, put("/left", NONE));
        refused(ErrorCode.LOCK_TIMEOUT, acquire(left, 0));
        refused(ErrorCode.STALE_TOKEN, new ElementCommand.Register(namespace, path("/other"), lease));
        refused(ErrorCode.INVALID_ARGUMENT, new LeaseCommand.Renew(lease, HOUR_MILLIS));
        accepted("", acquire(right, 1)); // waits for a millisecond
        long waiting = accepted("two", acquire(left, HOUR_MILLIS));
        refused(ErrorCode.INVALID_ARGUMENT, new LeaseCommand.Renew(waiting, 0));
        assertRefusal(ErrorCode.OWNER_BUSY, send(++sequence, "two", acquire(Target.prefix("/"), HOUR_MILLIS)));
        assertRefusal(ErrorCode.DEADLOCK, send(++sequence, "one", acquire(right, HOUR_MILLIS)));
        accepted("three", acquire(left, HOUR_MILLIS));
        refused(ErrorCode.TOO_MANY_WAITERS, acquire(left, HOUR_MILLIS));
        accepted("", new AdminCommand.Revoke(new LeaseId(client.session(), waiting)));
        accepted("", new AdminCommand.Revoke(new LeaseId(client.session(), lease)));
        refused(ErrorCode.LEASE_LOST, new LeaseCommand.Renew(lease, 0));
        refused(ErrorCode.LEASE_LOST, new LeaseCommand.Renew(1, 0));
        refused(ErrorCode.STALE_TOKEN, new ElementCommand.Register(namespace, path("/left"), lease));
        Result last;
        do {
            last = send(++sequence, "", acquire(Target.element("/many/" + sequence), 0));
        } while (last instanceof Result.Granted);
        assertRefusal(ErrorCode.RESOURCE_EXHAUSTED, last);
    }

    private void aboutAdministration() {
        refused(ErrorCode.LEASE_LOST, new AdminCommand.Revoke(new LeaseId(client.session(), 1)));
        refused(ErrorCode.INVALID_ARGUMENT, new AdminCommand.EndSession(Long.MAX_VALUE));
        refused(ErrorCode.INVALID_ARGUMENT, setting("noSuchSetting", 1));
        refused(ErrorCode.INVALID_ARGUMENT, setting("waitersMax", 0));
        refused(ErrorCode.INVALID_ARGUMENT, new AdminCommand.RaiseLevel(1));
    }

    private ElementCommand put(String path, Condition condition) {
        return new ElementCommand.Put(namespace, path(path), VALUE, 0, false, condition, 0);
    }

    private Command delete(String path, boolean recursive) {
        return new ElementCommand.Delete(namespace, path(path), recursive, NONE, 0);
    }

    private Command acquire(Target target, long waitMillis) {
        return new LeaseCommand.Acquire(namespace, List.of(target), 0, waitMillis, "");
    }

    private static Command setting(String name, long value) {
        return new AdminCommand.ChangeSettings(List.of(new AdminCommand.Setting(name, value)));
    }

    private static AbsolutePath path(String path) {
        return AbsolutePath.parse(path);
    }

    /** Returns the sequence of the request, which also names its lease. */
    private long accepted(String owner, Command command) {
        assertThat(send(++sequence, owner, command)).as("%s", command).isNotInstanceOf(Result.Refused.class);
        return sequence;
    }

    private void refused(ErrorCode code, Command command) {
        assertRefusal(code, send(++sequence, "", command));
    }

    private static void assertRefusal(ErrorCode code, Result result) {
        assertThat(result)
                .isInstanceOfSatisfying(
                        Result.Refused.class,
                        refused ->
                                assertThat(refused.code()).as(refused.message()).isEqualTo(code));
    }

    /** Repeats the request while the leader changes. The cluster applies it once. */
    private Result send(long number, String owner, Command command) {
        Request request = new Request(client.session(), number, 1, List.of(), owner, command);
        return await().atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(
                        () -> ResultCodec.decode(
                                client.send(RequestCodec.encode(request)).get().getResult()),
                        result -> !(result instanceof Result.Refused refused
                                && refused.code().isRetryable()));
    }

    /** Closes the connection. The session lives until its ttl ends, so a node that restarts receives its refusals. */
    @Override
    public void close() {
        client.close();
    }
}
