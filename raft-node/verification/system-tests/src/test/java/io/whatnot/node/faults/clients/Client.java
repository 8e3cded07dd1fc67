package io.whatnot.node.faults.clients;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/** What the workloads of one client process share: its history, its way to the cluster, and what it was told to do. */
public final class Client {
    public static final String CLUSTER = "faults";
    /** How many parts of the tree the workloads of cached leases have: one for each client. */
    static final int HOMES = 3;

    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

    /** What a cluster under faults may answer to these workloads; anything else is a bug. */
    private static final Set<ErrorCode> EXPECTED = EnumSet.of(
            ErrorCode.LOCKED,
            ErrorCode.LOCK_TIMEOUT,
            ErrorCode.CONDITION_FAILED,
            ErrorCode.ELEMENT_EXISTS,
            ErrorCode.NO_SUCH_ELEMENT,
            ErrorCode.NO_SUCH_NAMESPACE,
            ErrorCode.LEASE_LOST,
            ErrorCode.STALE_TOKEN,
            ErrorCode.SESSION_EXPIRED,
            ErrorCode.RECOVERING,
            ErrorCode.RATE_LIMITED,
            ErrorCode.UNAVAILABLE,
            ErrorCode.TIMEOUT);

    private final String name;
    private final String firstEndpoints;
    private volatile String endpoints;
    private final History history;
    private final TokenSupplier tokens = new TokenSupplier();
    private volatile long generation;
    private volatile boolean stopped;

    public Client(String name, String endpoints, History history, long generation) {
        this.name = name;
        this.firstEndpoints = endpoints;
        this.endpoints = endpoints;
        this.history = history;
        this.generation = generation;
    }

    public String name() {
        return name;
    }

    /** Its part of the tree, from 0. A client that replaces a killed one has the same. */
    int home() {
        return (Integer.parseInt(name.substring(1, name.indexOf('-'))) - 1) % HOMES;
    }

    public History history() {
        return history;
    }

    TokenSupplier tokens() {
        return tokens;
    }

    /** How often the cluster has lost its memory: what was written before is not counted on. */
    long generation() {
        return generation;
    }

    void enter(long generation) {
        this.generation = generation;
    }

    /** Where the nodes are now. Those who are connected learn that by themselves. */
    void nodesAreAt(String endpoints) {
        this.endpoints = endpoints;
    }

    /** Whether other nodes have replaced all those that this client began with. */
    boolean haveFirstNodesLeft() {
        return Collections.disjoint(List.of(firstEndpoints.split(",", -1)), List.of(endpoints.split(",", -1)));
    }

    public boolean isStopped() {
        return stopped;
    }

    public void stop() {
        stopped = true;
    }

    /** A session of its own, which lasts so long without its client. */
    public NamespaceManager connect(String what, Duration sessionTtl) {
        return connectAs(name + "-" + what, sessionTtl, REQUEST_TIMEOUT);
    }

    /** The same with tokens as its credentials, which may be late or refused. */
    NamespaceManager connectWithTokens(String what, Duration sessionTtl) {
        return Certificates.client(tokens)
                .name(name + "-" + what)
                .cluster(CLUSTER)
                .sessionTtl(sessionTtl)
                .requestTimeout(REQUEST_TIMEOUT)
                .connect(endpoints);
    }

    /** The same for cached leases, of which it keeps few, and not for long. */
    NamespaceManager connectToCache(String what, Duration sessionTtl) {
        return Certificates.client()
                .name(name + "-" + what)
                .cluster(CLUSTER)
                .sessionTtl(sessionTtl)
                .requestTimeout(REQUEST_TIMEOUT)
                .cachedLeases(12, Duration.ofSeconds(3))
                .connect(endpoints);
    }

    /** The same by a name that others have, too, and with less patience or more. */
    NamespaceManager connectAs(String identity, Duration sessionTtl, Duration requestTimeout) {
        return Certificates.client()
                .name(identity)
                .cluster(CLUSTER)
                .sessionTtl(sessionTtl)
                .requestTimeout(requestTimeout)
                .connect(endpoints);
    }

    /** A session by way of one node, mostly a follower, which is left only when it fails. */
    NamespaceManager connectToAnyNode(String what, Duration sessionTtl) {
        return Certificates.client()
                .name(name + "-" + what)
                .cluster(CLUSTER)
                .sessionTtl(sessionTtl)
                .requestTimeout(REQUEST_TIMEOUT)
                .followLeader(false)
                .connect(endpoints);
    }

    /** A session of the user whose rights come and go. */
    NamespaceManager connectAsUser(Duration sessionTtl) {
        return Certificates.client(Certificates.user(name))
                .name(name + "-user")
                .cluster(CLUSTER)
                .sessionTtl(sessionTtl)
                .requestTimeout(REQUEST_TIMEOUT)
                .connect(endpoints);
    }

    public static Namespace namespace(NamespaceManager manager) {
        return manager.namespace("faults");
    }

    /** Records a violation unless faults explain the failure. */
    void expect(WhatnotException failure) {
        boolean isExcused = failure.code() == ErrorCode.UNAUTHENTICATED && tokens.wereBadLately();
        if (!EXPECTED.contains(failure.code()) && !isExcused) {
            history.violation("what may be answered: " + failure.getMessage());
        }
    }

    /** Something was answered by a refusal, or not at all. */
    void failed(long id, WhatnotException failure) {
        expect(failure);
        String outcome = failure.outcome() == Outcome.NOT_APPLIED ? "not " : "unknown ";
        history.answer(id, outcome + failure.code());
    }

    /** The same for a future. */
    void failed(long id, ExecutionException failure) {
        if (!(failure.getCause() instanceof WhatnotException cause)) {
            throw new AssertionError("a request failed in an unknown way", failure);
        }
        failed(id, cause);
    }
}
