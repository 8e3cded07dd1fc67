package io.whatnot.cli.etcd;

import io.whatnot.cli.etcd.Side.Role;
import io.whatnot.core.wire.CertificateDates;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Pattern;

/** What a user can do about a failed request. */
final class Advice {
    private static final Pattern ABOUT_LOGIN =
            Pattern.compile("user name is empty|authentication failed|invalid auth token");

    private Advice() {}

    /** The end of a sentence that begins with the side's name. */
    static String onSilence(Side side, IOException failure, boolean hasAnswered) {
        Role role = side.role();
        Optional<String> outdated = CertificateDates.problemOfPeer(failure);
        if (outdated.isPresent()) {
            return "can't be trusted: " + outdated.get();
        }
        String problem = failure instanceof UnknownHostException ? "its host is unknown" : failure.getMessage();
        String advice;
        if (failure instanceof SocketTimeoutException || hasAnswered) {
            advice = "Check that it runs and has a leader, or raise --timeout";
        } else if (failure instanceof ConnectException || failure instanceof UnknownHostException) {
            advice = "Check " + role.urlOption + (role == Role.TARGET ? ", and that the nodes have listen.etcd" : "");
        } else {
            advice = "Check whether its URL needs http or https, and check " + role.tlsOptions
                    + (role == Role.TARGET ? ". The port must be that of listen.etcd" : "");
        }
        return "does not answer: " + problem + ". " + advice;
    }

    /** A further sentence, with the full stop before it; empty if the error says enough. */
    static String onRefusal(Side side, int status, String error) {
        Role role = side.role();
        if (ABOUT_LOGIN.matcher(error).find()) {
            return ". Log in with " + role.loginOptions;
        }
        if (error.contains("CommonName")) {
            return ". An etcd with users takes no user from a certificate over JSON. Use a certificate without a common"
                    + " name, and " + role.loginOptions;
        }
        if (status == HttpURLConnection.HTTP_FORBIDDEN) {
            return role == Role.SOURCE
                    ? ". Use a user who may read all these keys, or choose fewer with --prefix"
                    : ". Use a user who may read, write and delete all these keys";
        }
        if (error.contains("database space exceeded")) {
            return ". Raise the limit with: whatnot admin set stateBytesMax=BYTES";
        }
        if (status == HttpURLConnection.HTTP_NOT_FOUND && !error.contains(Refusal.NO_SUCH_LEASE)) {
            return role == Role.SOURCE
                    ? ". --from must be a client URL of etcd 3.4 or newer, with --enable-grpc-gateway"
                    : ". --to must be the port of listen.etcd";
        }
        if (error.contains("HTTPS")) {
            return ". Write https in " + role.urlOption;
        }
        return status == HttpURLConnection.HTTP_UNAVAILABLE ? ". Check that it has a leader, or raise --timeout" : "";
    }
}
