package io.whatnot.node.members.elastic.base;

import com.google.protobuf.TextFormat;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.raft.v1.ElasticMessages.StoredRecord;
import java.io.IOException;
import java.util.List;

/**
 * What the platform keeps of a cluster. Whoever can help to commit an entry in its generation is among its voters.
 *
 * @param serial counts the writes
 * @param writtenMillis the writer's time of day; 0 in stored data of 0.6 and earlier releases
 * @param term of the last leader that wrote; leaders of earlier terms may not write
 * @param ttlMillis no client counts on a lease for longer
 * @param topRevision the next epoch must begin above this revision
 * @param hasSoleHolder see {@link SoleHolder}
 * @param isProvisional whether its only voter is an {@linkplain ThisInstance#isOutsider outsider}
 * @param fencesClients whether all clients have stopped counting on their leases when its fence closes
 * @param isDoubted whether the store may have lost the record of another generation, whose fence may still be open
 */
public record ClusterRecord(
        long serial,
        long writtenMillis,
        String service,
        Generation generation,
        long term,
        long ttlMillis,
        long topRevision,
        List<MemberProcess> voters,
        boolean hasSoleHolder,
        boolean isProvisional,
        boolean fencesClients,
        boolean isDoubted) {
    private static final int FORMAT = 1;

    public ClusterRecord {
        voters = List.copyOf(voters);
    }

    /** Whether a takeover has written it, and has chosen this member to begin the generation. */
    public boolean isForHeir(MemberId id) {
        return term == 0 && voters.size() == 1 && voters.get(0).id().equals(id);
    }

    /**
     * No leader of its generation serves for longer than this after this version was written, unless it writes another. 0
     * if there is no such time, because a voter has no fence.
     */
    public long fenceMillis() {
        return voters.stream().anyMatch(voter -> voter.fenceMillis() == 0)
                ? 0
                : voters.stream().mapToLong(MemberProcess::fenceMillis).max().orElse(0);
    }

    /** The time of the fence, if it is the same for all these voters; otherwise 0. */
    public static long fenceOfClients(List<MemberProcess> voters) {
        long millis = voters.isEmpty() ? 0 : voters.get(0).fenceMillis();
        return voters.stream().allMatch(voter -> voter.fenceMillis() == millis) ? millis : 0;
    }

    /** Whether it can only have been written before another record. */
    public boolean isOlderThan(ClusterRecord other) {
        return generation.isGroupOf(other.generation)
                ? serial < other.serial
                : Generations.isNewer(other.generation, generation);
    }

    /** The record of a generation whose last voter has stopped. A write that is still on its way can't follow it. */
    public ClusterRecord ended(boolean hasHolders, boolean isInDoubt, long timeOfDay) {
        return new ClusterRecord(
                serial + 1,
                timeOfDay,
                service,
                generation,
                Long.MAX_VALUE,
                hasHolders ? ttlMillis : 0,
                topRevision,
                List.of(),
                false,
                isProvisional,
                !hasHolders,
                isInDoubt);
    }

    public String text() {
        return TextFormat.printer()
                .printToString(StoredRecord.newBuilder()
                        .setFormat(FORMAT)
                        .setSerial(serial)
                        .setWrittenMillis(writtenMillis)
                        .setService(service)
                        .setGeneration(Messages.of(generation))
                        .setTerm(term)
                        .setTtlMillis(ttlMillis)
                        .setTopRevision(topRevision)
                        .setSoleHolder(hasSoleHolder)
                        .setProvisional(isProvisional)
                        .setFencesClients(fencesClients)
                        .setDoubted(isDoubted)
                        .addAllVoters(voters.stream().map(Messages::of).toList()));
    }

    public static ClusterRecord parse(String text) throws IOException {
        StoredRecord.Builder stored = StoredRecord.newBuilder();
        try {
            TextFormat.Parser.newBuilder().setAllowUnknownFields(true).build().merge(text, stored);
            if (stored.getFormat() <= FORMAT) {
                return new ClusterRecord(
                        stored.getSerial(),
                        stored.getWrittenMillis(),
                        stored.getService(),
                        Messages.read(stored.getGeneration()),
                        stored.getTerm(),
                        stored.getTtlMillis(),
                        stored.getTopRevision(),
                        stored.getVotersList().stream().map(Messages::read).toList(),
                        stored.getSoleHolder(),
                        stored.getProvisional(),
                        stored.getFencesClients(),
                        stored.getDoubted());
            }
        } catch (TextFormat.ParseException | IllegalArgumentException e) {
            throw new IOException(
                    "the cluster's record is damaged (" + e.getMessage()
                            + "). Delete it: it is the row \"record\" of the table of peers, the folder \"record\" in their directory, or the Kubernetes Lease."
                            + " A leader writes it again. Without one, the next cluster may begin with lower tokens",
                    e);
        }
        throw new IOException("the cluster's record has format " + stored.getFormat() + ", and this version of"
                + " Whatnot reads only format " + FORMAT + ". Run the newer version");
    }
}
