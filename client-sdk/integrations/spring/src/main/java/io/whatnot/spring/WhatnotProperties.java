package io.whatnot.spring;

import io.whatnot.client.Credentials;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.core.model.SessionCommand;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * How the application connects to Whatnot. Editors show the descriptions of the parameters.
 *
 * @param endpoints Nodes of the cluster, as host:port,host:port. For tests, "local" runs a cluster within this process.
 * @param name What the client calls itself; others see it. Default: the name of the application.
 * @param namespace The namespace that the application uses. Without it there are no beans for a namespace and for locks.
 * @param cluster The name of the cluster. Nodes of another one refuse the client. Default: any. With peers it must be set.
 * @param sessionTtl How long locks outlive the last sign of life of this process: 1s to 1h.
 * @param requestTimeout How long a request may go without an answer: 1ms to 24h.
 * @param user The name to log in by. Needs a password and TLS.
 * @param password The password to log in by.
 * @param tls Encryption.
 */
@ConfigurationProperties("whatnot")
public record WhatnotProperties(
        @Nullable String endpoints,
        @Nullable String name,
        @Nullable String namespace,
        @Nullable String cluster,
        @DefaultValue("10s") Duration sessionTtl,
        @DefaultValue("30s") Duration requestTimeout,
        @Nullable String user,
        @Nullable String password,
        @DefaultValue TlsFiles tls) {
    private static final String LOCAL = "local";
    private static final Duration SESSION_TTL_MIN = Duration.ofMillis(SessionCommand.TTL_MILLIS_MIN);
    private static final Duration SESSION_TTL_MAX = Duration.ofMillis(SessionCommand.TTL_MILLIS_MAX);

    /** Drops the blanks that a properties file keeps at the end of a line, where they can't be part of the value. */
    public WhatnotProperties {
        endpoints = endpoints == null ? null : endpoints.strip();
        namespace = namespace == null ? null : namespace.strip();
        cluster = cluster == null ? null : cluster.strip();
    }

    /**
     * Encryption. All files are PEM, and may be replaced while the application runs.
     *
     * @param enabled Whether connections are encrypted. Default: if any of the files is named.
     * @param authorities The certificates of the authorities that are trusted. Default: those that the JDK trusts.
     * @param certificate The certificate that the client shows. Needs its key.
     * @param key The key of the certificate, without a password.
     */
    public record TlsFiles(
            @Nullable Boolean enabled,
            @Nullable Path authorities,
            @Nullable Path certificate,
            @Nullable Path key) {
        boolean isOn() {
            return enabled == null ? authorities != null || certificate != null || key != null : enabled;
        }
    }

    /** Hides the password. */
    @Override
    public String toString() {
        return "Whatnot at " + endpoints + (user == null ? "" : " as " + user);
    }

    /** Sets everything but the endpoints.
     *
     * @param usesSecret whether the cluster's secret encrypts the connections
     * @throws WrongPropertyException if a value breaks a rule */
    void applyTo(NamespaceManager.Builder builder, boolean usesSecret) {
        requireBetween("whatnot.session-ttl", sessionTtl, SESSION_TTL_MIN, SESSION_TTL_MAX);
        requireBetween("whatnot.request-timeout", requestTimeout, Duration.ofMillis(1), Duration.ofDays(1));
        builder.sessionTtl(sessionTtl).requestTimeout(requestTimeout);
        if (name != null) {
            builder.name(name);
        }
        if (cluster != null) {
            try {
                builder.cluster(cluster);
            } catch (IllegalArgumentException e) {
                throw new WrongPropertyException(
                        "whatnot.cluster is \"" + cluster + "\": " + e.getMessage(),
                        "Set whatnot.cluster to the name that the nodes have, or leave it out for any cluster.");
            }
        }
        if (tls.isOn()) {
            if ((tls.certificate == null) != (tls.key == null)) {
                throw new WrongPropertyException(
                        "only one of whatnot.tls.certificate and whatnot.tls.key is set",
                        "Name both files, or none of them.");
            }
            builder.tls(new Tls(tls.authorities, tls.certificate, tls.key));
        }
        if (user != null || password != null) {
            builder.credentials(credentials(usesSecret));
        }
    }

    private Credentials credentials(boolean usesSecret) {
        if (user == null || user.isEmpty() || password == null || password.isEmpty()) {
            throw new WrongPropertyException(
                    "only one of whatnot.user and whatnot.password is set", "Set both, or none of them.");
        }
        if (!tls.isOn() && !usesSecret) {
            throw new WrongPropertyException(
                    "whatnot.password is set, but passwords are sent only over TLS",
                    "Set whatnot.tls.authorities to the file of the authorities that signed the nodes' certificates, or"
                            + " whatnot.tls.enabled=true if the JDK trusts them.");
        }
        return Credentials.password(user, password);
    }

    static void requireBetween(String property, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new WrongPropertyException(
                    property + " is " + text(value) + ", but must be from " + text(min) + " to " + text(max),
                    "Set " + property + " to a time in these limits, or leave it out for the default.");
        }
    }

    /** As it is written in properties. */
    private static String text(Duration value) {
        long millis = value.toMillis();
        if (millis % 1_000 != 0 || millis == 0) {
            return millis + "ms";
        }
        return millis % 3_600_000 == 0 ? value.toHours() + "h" : value.toSeconds() + "s";
    }

    boolean isLocal() {
        return LOCAL.equals(endpoints);
    }

    /** Checks what an instance of an elastic cluster needs. */
    void requireFitForPeers() {
        if (endpoints != null && !endpoints.isEmpty()) {
            throw new WrongPropertyException(
                    "both whatnot.endpoints and peers are set",
                    "Remove whatnot.endpoints if the application's instances are the cluster. Otherwise remove"
                            + " whatnot.peers.*, or the bean of the type Peers.");
        }
        if (cluster == null || cluster.isEmpty()) {
            throw new WrongPropertyException(
                    "whatnot.cluster is not set, but instances with peers need a name for their cluster",
                    "Set the same name in all instances, such as whatnot.cluster=shop.");
        }
    }

    /** Connects.
     *
     * @throws WrongPropertyException if there are no endpoints, or something is wrong with them or with the files for TLS */
    NamespaceManager connect(NamespaceManager.Builder builder) {
        if (endpoints == null || endpoints.isBlank()) {
            throw new WrongPropertyException(
                    "whatnot.endpoints is not set",
                    "Name nodes of the cluster, such as whatnot.endpoints=10.0.0.5:7400,10.0.0.6:7400. For tests,"
                            + " whatnot.endpoints=local runs a cluster within the process. If the application's instances are"
                            + " the cluster, set whatnot.peers.directory, whatnot.peers.jdbc, whatnot.peers.kubernetes,"
                            + " whatnot.peers.dns or whatnot.raft.nodes instead.");
        }
        try {
            return endpoints.equals(LOCAL) ? builder.local() : builder.connect(endpoints);
        } catch (IllegalArgumentException e) {
            throw new WrongPropertyException(
                    "the client can't be created from the properties whatnot.*: " + e.getMessage(),
                    "Correct the property that this is about. whatnot.endpoints is \"" + endpoints + "\".");
        }
    }

    /** The namespace that the application uses.
     *
     * @throws WrongPropertyException if none can have that name */
    Namespace namespaceOf(NamespaceManager whatnot) {
        try {
            return whatnot.namespace(String.valueOf(namespace));
        } catch (IllegalArgumentException e) {
            throw new WrongPropertyException(
                    "whatnot.namespace is \"" + namespace + "\": " + e.getMessage(), "Choose another name for it.");
        }
    }
}
