package io.whatnot.client;

import io.whatnot.client.internal.ManagerBuilder;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Tracing;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * A client of a cluster. It has one session, which owns all leases and ephemeral elements of this client, and keeps it alive
 * until you close the manager. Create one manager and share it; it is safe for use by many threads.
 */
public interface NamespaceManager extends AutoCloseable {
    /** A cluster with one node inside this process, for tests and small tools. Its data ends with the process. */
    static NamespaceManager local() {
        return builder().local();
    }

    /**
     * Creates a client of a cluster. Returns at once; the client connects in the background, and reconnects when necessary.
     *
     * @param endpoints the endpoints of one or more nodes, {@code host:port,host:port}
     * @throws IllegalArgumentException if an endpoint is invalid
     */
    static NamespaceManager connect(String endpoints) {
        return builder().connect(endpoints);
    }

    /**
     * Makes this process an instance of an elastic cluster: the instances of your service form the cluster, however they come
     * and go, and need no folder. Returns at once; requests wait for the cluster. Needs {@code whatnot-all} or {@code whatnot-embedded}.
     * For options and exceptions, see {@link Builder#withPeers} and {@link Builder#build}.
     *
     * @param cluster the name of the cluster, the same in all instances
     * @param peers how the instances find each other
     */
    static NamespaceManager elastic(String cluster, Peers peers) {
        return builder().cluster(cluster).withPeers(peers).build();
    }

    /** Creates a manager with options. */
    static Builder builder() {
        return new ManagerBuilder();
    }

    /** The namespace with this name. Sends no request. */
    Namespace namespace(String name);

    /**
     * The namespace with this name, in the cluster or in the memory of this manager. In both, locks also work between the threads
     * of this manager.
     */
    Namespace namespace(String name, Accuracy accuracy);

    /** All namespaces, linearizably. */
    List<Result.NamespaceView> namespaces() throws InterruptedException;

    /** The status of each node that this client knows, or why it did not answer within 3 s. Works without a leader. */
    default List<NodeStatus> nodes() throws InterruptedException {
        return nodes(Duration.ofSeconds(3));
    }

    /** Like {@link #nodes()}, with another time to wait, for busy machines for example. */
    List<NodeStatus> nodes(Duration wait) throws InterruptedException;

    /** Creates a namespace; NAMESPACE_EXISTS if it exists. */
    void createNamespace(String name) throws InterruptedException;

    /**
     * Deletes a namespace with everything in it, in several steps if necessary. It is refused with LOCKED while other clients hold
     * locks in it, and with TOO_MANY_WAITERS while more than 10,000 targets are held or wanted there.
     */
    void dropNamespace(String name) throws InterruptedException;

    /**
     * Whether the cluster serves this client, and has room for new elements. The first call opens the session, and reports that there is
     * none yet.
     */
    Health health();

    /**
     * Tells a listener of each change of the connection's state, within a quarter of a second, in order and on a thread of the SDK. The
     * first call comes as soon as the client is {@link ConnectionState#CONNECTED}. While it has a listener, the client keeps a session open.
     * Does not block.
     */
    Registration onConnection(Consumer<ConnectionState> listener);

    /** A listener that was added. */
    interface Registration extends AutoCloseable {
        /** Removes the listener. A call that is already running completes. */
        @Override
        void close();
    }

    /** Whether an old instance may be stopped for this one. Does not block. */
    Readiness readiness();

    /** Whether this process can go on without a restart. Does not block. */
    Liveness liveness();

    /**
     * How many instances of an elastic cluster have its current data. Without a leader, only this instance's own copy
     * counts. Empty if this process is no such instance. Does not block.
     */
    OptionalInt copies();

    /**
     * Commands for operators. The cluster accepts them only from administrators or, without access control, from the machine of a
     * node.
     */
    Admin admin();

    /** Users, roles and permissions, in a cluster with access control. */
    Access access();

    /**
     * Ends all watches, and the session with everything that it owns. Waits a short time for the cluster's confirmation.
     *
     * <p>First it interrupts all functions that run under a lease: those of leaders, and of {@code call}, {@code callAsync} and
     * {@code runOnce}. It keeps their leases until they have ended, so the next holder does not start earlier. It waits for them
     * no longer than their leases can last, and at most 30 s. It does not wait for a function that itself calls this method. If the
     * calling thread is interrupted while functions run, this method returns, and the client closes in the background.
     *
     * <p>An instance of an {@linkplain #elastic elastic} cluster then hands its part to the others. This can take up to 20 s.
     * The last manager of an application also waits until Whatnot's threads have ended, for at most 2 s, unless one of them calls this.
     */
    @Override
    void close();

    /** Options of a manager. */
    interface Builder {
        /** The name of this client, which other clients see in events and queues. Default: the process id and the host. */
        Builder name(String name);

        /** The expected name of the cluster; nodes of other clusters refuse the client. Default: any. */
        Builder cluster(String name);

        /** How long the cluster keeps the session when it does not hear from this client: 1 s to 1 h, default 10 s. */
        Builder sessionTtl(Duration ttl);

        /** How long a request may take before it fails: default 30 s. The time to wait for a lock is added. */
        Builder requestTimeout(Duration timeout);

        /**
         * The maximum difference between the speeds of this machine's clock and a leader's clock, as a fraction: default 0.01,
         * which is 1 %.
         */
        Builder drift(double drift);

        /**
         * Bounds the {@linkplain LeaseRequest#cached cached} leases that nobody uses.
         *
         * @param idleMax how many the client keeps, counted by their targets: 0 to 10,000, default 5,000
         * @param idleTime how long it keeps one after its last use: 100 ms to a day, default a minute
         */
        Builder cachedLeases(int idleMax, Duration idleTime);

        /**
         * Whether the client connects to the leader. If false, it connects only to the given endpoints, whose nodes forward its
         * requests; this takes longer. Default: true.
         */
        Builder followLeader(boolean follow);

        /**
         * A listener for losses of the cluster's memory. It is called when the client has recovered, and gets the leases that
         * were kept and lost. Runs on a thread of the client.
         */
        Builder onRecovered(Consumer<Recovered> listener);

        /**
         * A listener for lost sessions. It is called when the session has ended although the client is open, for example because
         * the cluster did not hear from the client for longer than the session's ttl, or because an operator ended the session.
         *
         * <p>All leases are then lost. The cluster deletes the ephemeral elements, at the latest when the ttl has passed. The
         * next request opens a new session. If the listener puts ephemeral elements again, it should not use {@code ifAbsent},
         * because the old ones may still exist. Runs on a thread of the client.
         */
        Builder onSessionLost(Consumer<LossReason> listener);

        /** Encrypts all connections, and checks the nodes' certificates. Default: the secret in the variable {@code WHATNOT_SECRET}, or no encryption if that is not set. */
        Builder tls(Tls tls);

        /** Lets {@link #connect} use plain text, although {@code WHATNOT_SECRET} is set for another cluster. */
        Builder withoutTls();

        /** The client's credentials, if it does not use a certificate; needs {@link #tls}. Default: none. */
        Builder credentials(Credentials credentials);

        /**
         * A logger for this manager. So several managers can log to different places, and an application needs no backend for
         * SLF4J. Each message begins with the name of the class that logs it.
         *
         * <p>Code that managers share with nodes still logs by SLF4J: the timer, the files for TLS, and the network libraries. So
         * does a node in this process, of {@link #withPeers}, {@link #withRaft} or {@link #local}.
         *
         * @param logger any thread may call it, even while other threads of the manager wait. So it must return soon, and must
         *     not use the manager. Its exceptions are logged by SLF4J. Default: SLF4J, with a logger for each class
         */
        Builder withLogger(System.Logger logger);

        /**
         * Traces requests that the application sends within its own spans, through the nodes and back. The module {@code
         * whatnot-opentelemetry} has a {@link Tracing} for OpenTelemetry. The span of a request for a lock ends with the cluster's
         * first answer, even if the request then waits for the lock. Default: no tracing.
         */
        Builder withTracing(Tracing tracing);

        /**
         * Connects to a cluster.
         *
         * @throws IllegalArgumentException if an endpoint is invalid, or a file for TLS can't be read
         */
        NamespaceManager connect(String endpoints);

        /** Creates a cluster with one node inside this process. */
        NamespaceManager local();

        /**
         * Makes this process an instance of an elastic cluster, which grows and shrinks with your service. Needs {@link
         * #cluster}, and {@code whatnot-all}, {@code whatnot-embedded} or {@code whatnot-raft-node}. Call {@link #build} at the end.
         *
         * <p>An instance listens at its {@linkplain #withAddress address} and at the next port. Unless that is a loopback address, or
         * its peers are {@link Peers#jdbc} or {@link Peers#directory}, it needs the text that {@code whatnot secret} prints: in the variable {@code WHATNOT_SECRET}, or by {@link Tls#secret(String)}. To do
         * without, set the variable {@code WHATNOT_INSECURE} or the {@linkplain #withNodeSetting setting} {@code insecure} to true.
         *
         * <p>The instance leaves the cluster when you close the manager, or when the JVM shuts down, as on SIGTERM. The manager
         * works until it is closed, so your own shutdown hooks can use it. Close it there; otherwise its locks stay until its
         * session runs out.
         */
        Builder withPeers(Peers peers);

        /**
         * The endpoint at which the other instances of {@link #withPeers} reach this one, {@code host:port}. Default: the
         * variable {@code WHATNOT_ADDRESS}, or else what the peers find. It also uses the next port; with {@link Peers#jdbc},
         * {@code host:port/port} names another.
         */
        Builder withAddress(String endpoint);

        /**
         * Sets a setting of the node in this process, by its name in a node's configuration file, such as {@code insecure},
         * {@code tls.certificate} or {@code raft.electionTimeoutMillis}. {@link #build} checks it.
         */
        Builder withNodeSetting(String name, String value);

        /**
         * Runs a node in this process, so that instances with fixed addresses and folders form the cluster. Needs the module
         * {@code whatnot-raft-node} on the class path. Call {@link #build} at the end.
         */
        Builder withRaft(Raft raft);

        /**
         * Lets the node find the other instances through some of them. The first seed creates the cluster as soon as there are
         * enough instances. So use the same first seed on all instances, also on that instance itself. Later instances join
         * automatically.
         *
         * @param seeds the endpoints of one or more instances, {@code host:port}, as in their {@link Raft#node}. They need not
         *     run yet
         */
        Builder withGossip(String... seeds);

        /**
         * Enables access control: unknown users have no access. Needs a secret; or {@link Raft#tls}, and for this
         * manager {@link #tls} with a certificate, or {@link #credentials}. Use the same names on all instances.
         *
         * @param administrators the first administrators; {@link NamespaceManager#access} adds other users
         */
        Builder withAcls(String... administrators);

        /**
         * A listener for audit records: changes, denied changes and logins that the node in this process applies or refuses.
         * Needs {@link #withAcls}. Runs on a thread of the node, one call at a time. If it blocks for too long, it misses
         * records, and then gets their number.
         */
        Builder onAudit(Consumer<AuditRecord> listener);

        /**
         * Lets the node in this process log each step of each queue of locks and claims, by the logger {@code
         * whatnot.queue}. Use it to find out why requests waited. Default: off.
         */
        Builder withTrace();

        /**
         * Limits how many leases clients may request per second, in the whole cluster. The cluster refuses further requests with
         * RATE_LIMITED. The client retries them until the request's time is over. Call this method once for each kind of limit.
         * Default: the cluster's setting, which is no limit at first.
         *
         * <p>This option and the next two change settings of the cluster, in the background, and again after a loss of its
         * memory. If this fails, the client logs a warning and keeps trying. Use the same options on all instances: if they
         * differ, the instance that starts last wins. Removing an option does not change the setting. With {@link #withAcls}, the
         * client needs the rights of an administrator.
         *
         * @param each what the limit applies to
         * @param perSecond the rate, up to a million; 0 for no limit
         * @param burst the maximum number of requests at once after a pause, up to a million; 0 for the same number as perSecond
         */
        Builder withRateLimit(LeasesOfEach each, int perSecond, int burst);

        /** What a limit of {@link #withRateLimit} applies to. */
        enum LeasesOfEach {
            /** All clients with the same name together: see {@link #name}. */
            CLIENT_NAME,
            /** Each session. */
            SESSION,
            /** Each path, for all clients together; without the paths below it. */
            PATH
        }

        /**
         * Enables or disables deadlock detection in each namespace that this manager uses, soon after the first use. If it is
         * disabled, requests in a deadlock wait until they time out. Creates the namespace if necessary. Default: the cluster's
         * setting, which is enabled at first. See {@link #withRateLimit}.
         */
        Builder withDeadlockBreak(boolean on);

        /**
         * Sets a policy for idle elements at a path, in each namespace that this manager uses, soon after the first use, like
         * {@link Namespace#prunePolicy}. Call it once for each path. If other clients hold locks there, the client tries again.
         * Default: no change. See {@link #withRateLimit}.
         */
        Builder withPruning(String path, Prune policy);

        /**
         * Starts the node of {@link #withPeers} or {@link #withRaft}, and connects to it and to the other nodes. Returns before
         * the cluster has started; the first requests wait for it. Closing the manager stops the node.
         *
         * @throws IllegalArgumentException if settings are wrong; the message lists all of them
         * @throws IllegalStateException with neither or both of these options, or without the node's module
         * @throws java.io.UncheckedIOException if the node's folder or its ports can't be used, or its address can't be found
         */
        NamespaceManager build();
    }
}
