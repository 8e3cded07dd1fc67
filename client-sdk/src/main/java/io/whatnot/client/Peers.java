package io.whatnot.client;

import io.whatnot.client.internal.peers.DirectoryPeers;
import io.whatnot.client.internal.peers.DnsPeers;
import io.whatnot.client.internal.peers.JdbcPeers;
import io.whatnot.client.internal.peers.KubernetesPeers;
import io.whatnot.core.platform.Platform;
import java.nio.file.Path;
import java.time.Duration;
import javax.sql.DataSource;

/**
 * How the instances of a service find each other. Implement it for a platform that is not built in. The built-in ones are
 * immutable: each option returns a new value. They accept at most 1,000 instances.
 */
public interface Peers extends Platform {
    /**
     * The instances run on one machine, and find each other in a directory: processes on a laptop, or containers that share a
     * volume. The first instance creates the directory if it is missing. Unless you have set a secret, each instance puts its public
     * key there, and accepts those that it finds. So whoever may write to the directory can join the cluster.
     *
     * <p>File locks prove that an instance has died, so the cluster needs no operator after any crash. Don't let the application's
     * own code open the files in the directory, because that frees its lock. The cluster also has a {@linkplain #fencedAfter fence}
     * of 10 seconds. It waits for the fence if the directory was deleted, if the file system's locks can't be trusted, and at the very
     * first start in containers.
     *
     * <p>An instance listens on loopback, at two free ports from 7400 to 7599. In a container whose directory is in a volume, it
     * takes the container's address. {@code WHATNOT_ADDRESS} overrides both.
     *
     * @param path each cluster has a subdirectory with its name there
     */
    static Directory directory(Path path) {
        return DirectoryPeers.of(path);
    }

    /**
     * The instances find each other in the table {@code whatnot_peers} of the service's own database: PostgreSQL, MySQL,
     * MariaDB or H2. The first instance creates the table if it is missing. Unless you have set a secret, each instance puts its
     * public key there, and accepts those that it finds. So whoever may write to the table can join the cluster.
     *
     * <p>The cluster has a {@linkplain #fencedAfter fence} of 20 seconds, so it needs no operator after any crash. A lock
     * never waits for the database, but all locks end if the database is down for the fence's time. The very first start waits
     * for the fence too, unless the database is embedded, or the instance and its database are both on loopback.
     *
     * <p>An instance takes the address of its machine's default route, and two free ports from 7400 to 7599. {@code
     * WHATNOT_ADDRESS} overrides both.
     *
     * @param database each instance keeps one of its connections until the manager is closed, so a pool needs at least two.
     *     Close the manager first
     */
    static Jdbc jdbc(DataSource database) {
        return JdbcPeers.of(database);
    }

    /**
     * The instances are the pods of this pod's namespace that have these labels. The cluster needs no operator: it keeps its record
     * in the Lease {@code whatnot-CLUSTER}, and has a {@linkplain #fencedAfter fence} of 20 seconds.
     *
     * <p>The pod's service account needs {@code get} and {@code list} on pods, and {@code create}, {@code get} and {@code
     * update} on leases.
     *
     * @param labels a label selector, as for {@code kubectl get pods --selector}, such as {@code app=shop}
     * @throws IllegalArgumentException if the selector is empty or has characters that no selector has
     */
    static Kubernetes kubernetes(String labels) {
        return KubernetesPeers.of(labels);
    }

    /**
     * The instances are the addresses of one DNS name. It must list all instances that run, also those that are not ready.
     * DNS can't prove that an instance has ended. So an operator founds the cluster, and lets it go on after the loss of a
     * majority, unless you set {@link Dns#trustAfter}. Run at least three instances.
     *
     * <p>An instance's own address is the one in the list that belongs to its machine, or else the one that routes to the
     * list. If the name has no address yet, it is the machine's only address. {@code WHATNOT_ADDRESS} overrides it.
     *
     * @param nameAndPort such as {@code shop.internal:7400}. Each instance listens on this port and the next
     * @throws IllegalArgumentException if this is not a host name and a port
     */
    static Dns dns(String nameAndPort) {
        return DnsPeers.of(nameAndPort);
    }

    /** The instances in a directory. */
    interface Directory extends Peers {
        /**
         * The name or address at which the other instances reach this one. {@code 127.0.0.1} says that all instances share this
         * process's network, so that the first start needs no wait.
         *
         * @throws IllegalArgumentException if this is no host
         */
        Directory host(String host);

        /**
         * The time of the {@linkplain #fencedAfter fence}. Locks end if the disk is stalled or full for about this long.
         *
         * @param time from 5 seconds to 10 minutes
         */
        Directory fenceAfter(Duration time);
    }

    /** The instances in a table. */
    interface Jdbc extends Peers {
        /**
         * The name of the table, with or without a schema. Default: {@code whatnot_peers}. Clusters with different names can
         * share a table.
         *
         * @throws IllegalArgumentException if the name would need quotes in SQL
         */
        Jdbc table(String name);

        /**
         * The name or address at which the other instances reach this machine. Use {@code 127.0.0.1} on a laptop and in
         * tests, which says that all instances are on this machine. With a database on loopback, the first start then needs no wait.
         *
         * @throws IllegalArgumentException if this is no host
         */
        Jdbc host(String host);

        /**
         * The time of the {@linkplain #fencedAfter fence}. Locks outlast an outage of the database of this time, less 5
         * seconds. The cluster waits for all of it after the crash of a majority.
         *
         * @param time from 5 seconds to 10 minutes
         */
        Jdbc fenceAfter(Duration time);
    }

    /** The instances in pods. A pod needs none of these options. An option wins over its variable. */
    interface Kubernetes extends Peers {
        /** The port of all instances; they also listen on the next. Default: that of the variable {@code WHATNOT_ADDRESS}, or 7400. */
        Kubernetes port(int port);

        /**
         * The container that runs this process; also {@code WHATNOT_KUBERNETES_CONTAINER}. Default: the pod's only
         * container. If there are several and none is named, the end of a container proves nothing. The locks of a crashed
         * process are then free only when its session expires. <b>A wrong name can free the locks of a running process.</b>
         */
        Kubernetes container(String name);

        /**
         * The pod that runs this process; also {@code WHATNOT_KUBERNETES_POD}. Default: the pod that the token was issued
         * for, or else {@code POD_NAME}, {@code HOSTNAME} or the host name. <b>A wrong name can free the locks of a running process.</b>
         */
        Kubernetes pod(String name);

        /** The pod's namespace; also {@code WHATNOT_KUBERNETES_NAMESPACE}. Default: that of the service account. */
        Kubernetes namespace(String name);

        /**
         * The folder with the files {@code token}, {@code ca.crt} and {@code namespace}; also {@code
         * WHATNOT_KUBERNETES_ACCOUNT}. Default: {@code /var/run/secrets/kubernetes.io/serviceaccount}.
         */
        Kubernetes serviceAccount(Path folder);

        /**
         * The API server, as {@code https://host:port}; also {@code WHATNOT_KUBERNETES_API}. Only a loopback address may
         * have {@code http}. Default: {@code KUBERNETES_SERVICE_HOST} and {@code KUBERNETES_SERVICE_PORT}.
         */
        Kubernetes apiServer(String url);

        /**
         * The time of the {@linkplain #fencedAfter fence}. Locks outlast an outage of the API of this time, less 5 seconds. The
         * cluster waits for all of it after the crash of a majority.
         *
         * @param time from 5 seconds to 10 minutes
         */
        Kubernetes fenceAfter(Duration time);
    }

    /** The instances behind a DNS name. */
    interface Dns extends Peers {
        /**
         * Counts an instance as ended when the name has not listed it for this time. The cluster then needs no operator.
         * <b>If DNS leaves out a running instance for so long, there can be two clusters.</b>
         *
         * <p>The time must be longer than DNS takes to list a new instance, including the ttl of its records. The time for
         * which this JVM caches addresses is added: 30 s, unless {@code networkaddress.cache.ttl} is set. Set that security
         * property before the JVM's first lookup; the JVM ignores a later change.
         *
         * @param time from 1 second to 1 day
         * @throws IllegalStateException if this JVM caches addresses for ever
         */
        Dns trustAfter(Duration time);
    }
}
