package io.whatnot.core.platform;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The platform that runs the instances of a service, as one instance sees it. It lists the instances. If it can, it also
 * proves that a process has ended, and keeps a small record. With both, a cluster begins and outlives the crash of a
 * majority without an operator. A {@linkplain #fencedAfter fence} can take the place of the proofs. Applications use or implement {@code Peers}, which extends this interface.
 *
 * <p>A wrong list only causes delays, unless {@link #trustedAfter} is set. A wrong proof can cause two clusters, and so
 * can a record that is lost.
 *
 * <p>Methods may block for a few seconds, and may be called by several threads. A call that throws is repeated, and the
 * exception's message is logged, so it should name the way out.
 */
public interface Platform {
    /**
     * Names the set of instances, such as "the pods with app=shop". It is the same in all instances of a service, and
     * tells two services apart that use one name for their clusters by mistake. Does not block.
     */
    String service();

    /**
     * This instance's endpoint for clients, {@code host:port}. The next port is for the other instances. Called once, at
     * the start, unless the variable {@code WHATNOT_ADDRESS} has the endpoint.
     */
    String ownEndpoint() throws IOException;

    /** The endpoints of all instances that may be running, ready or not, including this one. */
    List<String> endpoints() throws IOException;

    /** How old the answer of {@link #endpoints} may be. The last instance waits so long for a successor. Does not block. */
    default Duration listAge() {
        return Duration.ZERO;
    }

    /** Describes this process, so that other instances can ask for its {@linkplain #fateOf fate}. */
    default Identity identify() throws IOException {
        return Identity.UNKNOWN;
    }

    /**
     * Whether a process has ended for ever. A time-out, a refused connection and absence from a list prove nothing.
     *
     * @param process what {@link #identify} returned in that process
     */
    default Fate fateOf(Identity process) throws IOException {
        return Fate.unknown("this platform can't prove that a process has ended");
    }

    /**
     * What an operator can do to get a proof that this process has ended; empty if nothing. It is shown only when the
     * cluster has waited for a minute, because a wrong step can cause two clusters.
     */
    default String remedyFor(Identity process) {
        return "";
    }

    /** How the platform replaces this instance. Called once, after {@link #identify} has succeeded. */
    default Replacement replacement() throws IOException {
        return Replacement.UNKNOWN;
    }

    /** Where the record of the cluster with this name is kept; empty if the platform has no such place. Does not block. */
    default Optional<RecordStore> recordOf(String cluster) {
        return Optional.empty();
    }

    /**
     * For a platform without a record: a process counts as ended when {@link #endpoints} has left it out for this time.
     * Without that, only an operator can found a cluster, or let it go on without a majority. Does not block.
     */
    default Optional<Duration> trustedAfter() {
        return Optional.empty();
    }

    /**
     * For a platform with a record: the time of the fence, from 5 seconds to 10 minutes. The leader then renews the record,
     * and serves only for this time after each renewal; no lock outlasts that either. When the record has stood still for longer, other instances go on
     * without the leader. So the cluster needs neither proofs nor an operator, but it pauses while the record is out of
     * reach for longer than this time, and a start that finds no record waits for it. Does not block.
     */
    default Optional<Duration> fencedAfter() {
        return Optional.empty();
    }

    /**
     * A process, as its platform knows it. Each text has at most {@link #LENGTH_MAX} characters, and is empty if unknown.
     *
     * @param sandbox a unique id of what owns the process's ports, such as the UID of a pod. When another process of the
     *     same sandbox answers at its endpoint, the process has ended
     * @param evidence whatever else {@link #fateOf} needs
     * @param machine voters are spread over machines
     * @param zone voters are spread over zones
     */
    record Identity(String sandbox, String evidence, String machine, String zone) {
        /** The limit of each text. */
        public static final int LENGTH_MAX = 1_024;

        /** A process of which the platform knows nothing. */
        public static final Identity UNKNOWN = new Identity("", "", "", "");

        /** Checks the lengths. */
        public Identity {
            for (String text : List.of(sandbox, evidence, machine, zone)) {
                if (text.length() > LENGTH_MAX) {
                    throw new IllegalArgumentException("a text of an identity has " + text.length()
                            + " characters; shorten it to at most " + LENGTH_MAX);
                }
            }
        }
    }

    /**
     * How a platform replaces an instance.
     *
     * @param gracePeriod the time from SIGTERM to the kill; empty if unknown. The time for leaving follows it
     * @param warnings for the log: what in the deployment can lose the data in an update, each with its way out
     */
    record Replacement(Optional<Duration> gracePeriod, List<String> warnings) {
        /** For a platform that does not say. */
        public static final Replacement UNKNOWN = new Replacement(Optional.empty(), List.of());

        /** Checks for null, and copies the list. */
        public Replacement {
            Objects.requireNonNull(gracePeriod, "gracePeriod must not be null");
            warnings = List.copyOf(warnings);
        }
    }

    /**
     * What is known of a process.
     *
     * @param hasEnded whether it is certain that the process will never run again
     * @param reason for the log: the proof, or what is known and what would give a proof
     */
    record Fate(boolean hasEnded, String reason) {
        /** Checks for null. */
        public Fate {
            Objects.requireNonNull(reason, "reason must not be null");
        }

        /** The process will never run again. */
        public static Fate ended(String proof) {
            return new Fate(true, proof);
        }

        /** The process may still run. */
        public static Fate unknown(String why) {
            return new Fate(false, why);
        }
    }

    /**
     * Keeps one text of a few kilobytes, for longer than any instance lives. Writes must be atomic: of two writes that
     * expect the same version, at most one succeeds. A read may be stale. After an exception, a write may have happened.
     */
    interface RecordStore {
        /** The record; empty if there is none. */
        Optional<Version> read() throws IOException;

        /** Creates the record. Returns false if there is one. */
        boolean create(String text) throws IOException;

        /** Replaces exactly this version. Returns false if the record was changed or deleted since. */
        boolean replace(Version read, String text) throws IOException;

        /**
         * One version of the record.
         *
         * @param tag differs from that of all other versions, also those of a record that was deleted
         */
        record Version(String text, String tag) {}
    }
}
