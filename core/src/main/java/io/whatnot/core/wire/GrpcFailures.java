package io.whatnot.core.wire;

import io.whatnot.core.grpc.Code;
import io.whatnot.core.grpc.Status;
import io.whatnot.core.wire.StreamFailure.Kind;
import io.whatnot.core.wire.StreamFailure.Reason;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Translates gRPC failures into messages for users of a client, who may not know gRPC. */
public final class GrpcFailures {
    /** A TLS port's reply to plain text, as the HTTP/2 library reports it: record type 21, version 3. */
    private static final Pattern TLS_ALERT = Pattern.compile("first 5 bytes: 1503");

    /** Matches the peer's TLS alert about a certificate, in the formats of the JDK and OpenSSL. */
    private static final Pattern ALERT = Pattern.compile("fatal alert: \\w+|ALERT_\\w+");

    private static final Pattern GENERAL_ALERT = Pattern.compile("(?i)internal_error|handshake_failure");

    private static final String NOT_ACCEPTED = "its certificate is not accepted: ";

    private static final String SAME_SECRET =
            ". If the cluster has a secret, give all instances and clients the same " + ClusterSecret.VARIABLE;

    private GrpcFailures() {}

    /** The kind and the message of the failure of a call. */
    public static StreamFailure of(Throwable error) {
        return of(Status.of(error));
    }

    static StreamFailure of(Status status) {
        if (status.cause() != null
                && TooManyConnections.isQuotedIn(String.valueOf(status.cause().getMessage()))) {
            return new StreamFailure(
                    Kind.REFUSED,
                    "it has as many connections as its setting connectionsMax allows. Share one client in each process, or raise"
                            + " that limit");
        }
        Explanation why = explain(status);
        return new StreamFailure(kind(status.code()), why.reason, why.message);
    }

    private record Explanation(Reason reason, String message) {
        static final Explanation BROKE = new Explanation(Reason.BROKE, "the connection broke");

        Explanation(String message) {
            this(Reason.OTHER, message);
        }
    }

    private static Kind kind(Code code) {
        return switch (code) {
            case FAILED_PRECONDITION, UNIMPLEMENTED, PERMISSION_DENIED -> Kind.REFUSED;
            case UNAUTHENTICATED -> Kind.UNAUTHENTICATED;
            case INVALID_ARGUMENT, RESOURCE_EXHAUSTED, INTERNAL -> Kind.PROTOCOL;
            case ABORTED -> Kind.TOO_SLOW;
            default -> Kind.UNREACHABLE;
        };
    }

    private static Explanation explain(Status status) {
        return switch (status.code()) {
            case UNIMPLEMENTED ->
                new Explanation(
                        "this port serves another protocol: clients need a node's client port, and other nodes need its raft port");
            case DEADLINE_EXCEEDED -> new Explanation("no answer in time");
            case RESOURCE_EXHAUSTED -> new Explanation("it sent a message that is larger than allowed");
            default -> explainConnection(status);
        };
    }

    private static Explanation explainConnection(Status status) {
        for (Throwable cause = status.cause(); cause != null; cause = cause.getCause()) {
            Explanation known = knownCause(cause);
            if (known != null) {
                return known;
            }
        }
        return status.cause() != null
                ? Explanation.BROKE
                : status.text().lines().findFirst().map(Explanation::new).orElse(Explanation.BROKE);
    }

    private static @Nullable Explanation knownCause(Throwable cause) {
        String text = String.valueOf(cause.getMessage());
        if (cause instanceof UnknownHostException) {
            return new Explanation("the host name is unknown");
        }
        if (cause instanceof ClosedChannelException) {
            return new Explanation(
                    "it closed the connection: it may have stopped, or it uses TLS and this client does not");
        }
        if (cause instanceof NoRouteToHostException) {
            return new Explanation("there is no network route to the host");
        }
        if (cause instanceof ConnectException) {
            return text.contains("refused")
                    ? new Explanation(Reason.NOBODY_LISTENS, "connection refused: no process listens on this port")
                    : new Explanation("no connection in time");
        }
        if (cause instanceof WrongSecretException wrong) {
            Reason reason = wrong.isOfThisCluster() ? Reason.OTHER_SECRET : Reason.TLS_DIFFERS;
            return new Explanation(reason, NOT_ACCEPTED + text);
        }
        if (cause instanceof CertificateException) {
            return new Explanation(CertificateDates.problemOfPeer(cause).orElse(NOT_ACCEPTED + text));
        }
        Matcher alert = ALERT.matcher(text);
        if (cause instanceof SSLException && alert.find()) {
            return new Explanation(
                    GENERAL_ALERT.matcher(alert.group()).find()
                            ? Reason.OWN_CERTIFICATE_UNCHECKED
                            : Reason.OWN_CERTIFICATE_REFUSED,
                    "it refused the TLS connection ("
                            + alert.group().toLowerCase(Locale.ROOT).replace('_', ' ')
                            + "): show a certificate of an authority that the nodes accept, and check the node's log"
                            + SAME_SECRET
                            + ". Instances with a database or a directory and no secret accept only the certificates that are listed there");
        }
        // Match Netty's exceptions by name, because this package does not depend on Netty.
        return switch (cause.getClass().getSimpleName()) {
            case "NotSslRecordException" ->
                new Explanation(Reason.TLS_DIFFERS, "this port does not use TLS: connect without it" + SAME_SECRET);
            case "HeaderListSizeException" ->
                new Explanation("the token is too large for this node (" + text
                        + "): upgrade the node, or use a smaller token");
            case "Http2Exception" ->
                TLS_ALERT.matcher(text).find()
                        ? new Explanation(Reason.TLS_DIFFERS, "this port uses TLS: connect with it" + SAME_SECRET)
                        : new Explanation("what listens on this port is not a Whatnot node");
            default -> null;
        };
    }
}
