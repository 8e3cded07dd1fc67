package io.whatnot.core.wire;

import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Says that a certificate is outside its dates. The JDK reports only that a "validity check failed". */
public final class CertificateDates {
    private CertificateDates() {}

    /**
     * Describes why a certificate is not valid at a time, with the way out; empty if it is valid.
     *
     * @param name how the sentence calls the certificate
     */
    public static Optional<String> problem(String name, X509Certificate certificate, Instant now) {
        Instant begin = certificate.getNotBefore().toInstant();
        Instant end = certificate.getNotAfter().toInstant();
        String clock = ", and this machine's clock shows " + now.truncatedTo(ChronoUnit.SECONDS);
        if (now.isAfter(end)) {
            return Optional.of(name + " expired at " + end + clock + ". Renew it, or set the clock");
        }
        return now.isBefore(begin)
                ? Optional.of(name + " is not valid before " + begin + clock + ". Set the clock, or wait")
                : Optional.empty();
    }

    /** The problem with the dates of a peer's certificate that has made a handshake fail; empty for other failures. */
    public static Optional<String> problemOfPeer(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertPathValidatorException invalid
                    && (invalid.getReason() == BasicReason.EXPIRED || invalid.getReason() == BasicReason.NOT_YET_VALID)
                    && invalid.getIndex() >= 0
                    && invalid.getCertPath().getCertificates().get(invalid.getIndex())
                            instanceof X509Certificate certificate) {
                String name = invalid.getIndex() == 0 ? "its certificate " : "its intermediate certificate ";
                return problem(name + subject(certificate), certificate, Instant.now());
            }
        }
        return Optional.empty();
    }

    /** The subject comes from a stranger, and goes into logs. */
    private static String subject(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().getName().replaceAll("\\p{Cntrl}", " ");
        return "(" + subject.substring(0, Math.min(subject.length(), 200)) + ")";
    }
}
