package io.whatnot.node.members.elastic.model;

import static io.whatnot.node.members.elastic.model.Bounds.withRecord;
import static io.whatnot.node.members.elastic.model.Bounds.withoutRecord;
import static io.whatnot.node.members.elastic.model.Budget.CHANGES;
import static io.whatnot.node.members.elastic.model.Budget.CLEAN_ENDS;
import static io.whatnot.node.members.elastic.model.Budget.CRASHES;
import static io.whatnot.node.members.elastic.model.Budget.EARLY_COMMITS;
import static io.whatnot.node.members.elastic.model.Budget.ELECTIONS;
import static io.whatnot.node.members.elastic.model.Budget.LONG_TTLS;
import static io.whatnot.node.members.elastic.model.Budget.ORDERS;
import static io.whatnot.node.members.elastic.model.Budget.REQUESTS;
import static io.whatnot.node.members.elastic.model.Budget.STRAY_SEALS;
import static io.whatnot.node.members.elastic.model.Budget.TAKEOVERS;
import static io.whatnot.node.members.elastic.model.Budget.TIMEOUTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.testing.TestSize;
import io.whatnot.node.members.elastic.model.Step.Kind;
import java.util.EnumSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The rules of elastic members keep their promises, and each rule is needed. {@code -Delastic.print} prints the number of
 * states and the shortest counter-examples. {@code -Delastic.walks=} and {@code -Dseed=} set the random walks.
 *
 * <p>An election is one step of the model, and so is the sealing by one taker. The model has these extensions:
 *
 * <p><b>Crashes for ever.</b> A term has one leader, and no committed entry is lost. Both break if an id returns.
 *
 * <p><b>Joint changes, and leaving.</b> If nobody crashes, the remaining members can elect a leader or take over. There
 * is no leader if the leader removes itself, or a voter obeys an old order to drop its data.
 *
 * <p><b>The record</b> lists all voters, and has each long ttl that a client counts on. A voter is missing, unless a
 * leader's latest write listed it, and higher terms and generations fence writers.
 *
 * <p><b>Takeovers, and the clean end.</b> One generation commits at a time, and each loss has a higher epoch. Two
 * commit, unless a seal bars the record's generation, or, without a record, all voters seal. A loss is silent if the
 * taker ignores half of a joint configuration, or counts older generations.
 *
 * <p><b>No proof, in a takeover without loss.</b> The old generation commits nothing that the new one lacks. The old
 * leader answers stale reads if it asks only half of a joint configuration.
 *
 * <p><b>Early commits.</b> What a follower commits on arrival is never lost, and no read misses it. One such message is on its way
 * at a time. {@code AmnesiaModelTest} has the leader that may lose an entry which it has sent.
 *
 * <p><b>False proof.</b> The newer generation has the higher epoch, and so the higher tokens. A lock can have two
 * holders even with all rules.
 */
class ElasticModelTest {
    /** Without a rule, a promise breaks within these bounds. */
    private record Need(Promise promise, Bounds bounds) {}

    private static Need needFor(Rule rule) {
        Bounds alone = withRecord(2, 1);
        Bounds promotion = alone.with(1, CHANGES);
        Bounds longTtl = alone.with(1, REQUESTS).with(1, LONG_TTLS);
        Bounds lateOrder = withoutRecord(2, 1).with(1, CHANGES).with(1, ORDERS).withLearners();
        Bounds early = withoutRecord(3, 3).with(1, REQUESTS).with(1, EARLY_COMMITS);
        return switch (rule) {
            case EARLY_NEEDS_A_MAJORITY -> lost(withoutRecord(5, 5).with(1, ELECTIONS));
            case EARLY_ONLY_FOR_VOTERS ->
                lost(withoutRecord(4, 3).with(1, ELECTIONS).withLearners());
            case EARLY_ONLY_IN_OWN_TERM -> lost(withoutRecord(3, 3).with(3, ELECTIONS));
            case EARLY_ONLY_BETWEEN_CHANGES ->
                new Need(
                        Promise.ONE_GENERATION_COMMITS,
                        withRecord(3, 3)
                                .with(1, CHANGES)
                                .with(1, TAKEOVERS)
                                .with(1, REQUESTS)
                                .with(1, EARLY_COMMITS));
            case READ_AWAITS_EARLY_COMMITS -> new Need(Promise.READS_ARE_CURRENT, early);
            case READ_HAS_THE_FOLLOWERS_TERM -> new Need(Promise.READS_ARE_CURRENT, early.with(1, ELECTIONS));
            case NEW_ID ->
                new Need(
                        Promise.NOTHING_LOST,
                        withoutRecord(3, 3).with(1, ELECTIONS).with(1, REQUESTS).with(1, CRASHES));
            case HAND_OVER_FIRST, TAKEOVER_WITHOUT_DEATHS ->
                new Need(Promise.CAN_GO_ON, withoutRecord(2, 2).with(1, CHANGES).with(1, ELECTIONS));
            case ORDER_ONLY_WHEN_SERVING, ORDER_ONLY_BETWEEN_CHANGES ->
                new Need(
                        Promise.VOTERS_KEEP_THEIR_DATA,
                        withoutRecord(3, 3).with(1, CHANGES).with(1, ELECTIONS).with(1, ORDERS));
            case ORDER_IS_FINAL, ORDER_HAS_TERM -> new Need(Promise.CAN_GO_ON, lateOrder.with(1, ELECTIONS));
            case ORDER_HAS_GENERATION ->
                new Need(
                        Promise.VOTERS_KEEP_THEIR_DATA,
                        alone.with(1, ELECTIONS)
                                .with(1, TAKEOVERS)
                                .with(1, ORDERS)
                                .withLearners());
            case COMPARE_AND_SET ->
                new Need(Promise.ONE_LEADER, withRecord(2, 0).with(2, TAKEOVERS).with(1, TIMEOUTS));
            case EACH_WRITE_DIFFERS, LIST_BEFORE_PROMOTING, READ_IS_NO_PERMIT, PERMIT_ENDS_WITH_NEXT_WRITE ->
                unlisted(promotion.with(1, TIMEOUTS));
            case PERMIT_ENDS_WITH_TERM ->
                unlisted(withRecord(3, 2).with(1, CHANGES).with(2, ELECTIONS));
            case WRITE_ONLY_WHEN_SERVING, WRITE_ONLY_BETWEEN_CHANGES ->
                unlisted(withRecord(3, 3).with(1, CHANGES).with(1, ELECTIONS));
            case TERM_FENCE -> unlisted(withRecord(4, 3).with(1, CHANGES).with(1, ELECTIONS));
            case GENERATION_FENCE -> unlisted(alone.with(1, TAKEOVERS).withFalseProof());
            case TTL_BEFORE_GRANT, TAKEOVER_KEEPS_TTL -> new Need(Promise.TTL_IS_KEPT, longTtl.with(1, TAKEOVERS));
            case PROOF, SEAL ->
                new Need(
                        Promise.ONE_GENERATION_COMMITS,
                        withRecord(3, 3).with(1, TAKEOVERS).with(1, REQUESTS));
            case SEAL_BARS_THE_GENERATION -> new Need(Promise.ONE_GENERATION_COMMITS, alone.with(2, TAKEOVERS));
            case HEIR_IS_A_VOTER, NO_RECORD_NEEDS_ALL_VOTERS ->
                new Need(
                        Promise.ONE_GENERATION_COMMITS,
                        withoutRecord(3, 2).with(2, TAKEOVERS).withLearners());
            case READ_ASKS_BOTH_HALVES ->
                new Need(
                        Promise.READS_ARE_CURRENT,
                        withRecord(2, 2).with(1, TAKEOVERS).with(1, CHANGES));
            case NEWEST_HEIR -> silentLoss(withRecord(3, 3).with(1, TAKEOVERS).with(1, REQUESTS));
            case LOSSLESS_NEEDS_HEIR_OF_THE_GENERATION, LOSSLESS_COUNTS_ONE_GENERATION ->
                silentLoss(withRecord(3, 2).with(2, TAKEOVERS).withLearners());
            case LOSSLESS_NEEDS_VOTERS -> silentLoss(promotion.with(1, TAKEOVERS));
            case LOSSLESS_COUNTS_NEW_VOTERS ->
                silentLoss(withRecord(2, 2).with(1, TAKEOVERS).with(1, CHANGES));
            case LOSSLESS_COUNTS_OLD_VOTERS ->
                silentLoss(withRecord(3, 3).with(1, TAKEOVERS).with(1, CHANGES).with(1, ELECTIONS));
            case EPOCH_FROM_THE_RECORD, EPOCH_STAYS_DUE, EPOCH_BEFORE_SERVING ->
                silentLoss(withRecord(3, 1).with(2, TAKEOVERS));
            case TAKEOVER_RESETS_TERM ->
                new Need(Promise.LEADER_CAN_WRITE, alone.with(1, TAKEOVERS).with(1, ELECTIONS));
            case END_SEALS -> unlisted(alone.with(1, CLEAN_ENDS).with(1, REQUESTS));
            case END_ONLY_ALONE -> unlisted(withRecord(3, 3).with(1, CLEAN_ENDS).with(1, ELECTIONS));
            case END_HAS_GENERATION ->
                unlisted(alone.with(1, CLEAN_ENDS).with(1, TAKEOVERS).withFalseProof());
            case END_KEEPS_TTL_OF_HOLDERS, END_KEEPS_TTL_UNLESS_SERVING ->
                new Need(Promise.TTL_IS_KEPT, longTtl.with(1, CLEAN_ENDS).with(1, TAKEOVERS));
        };
    }

    private static Need lost(Bounds bounds) {
        return new Need(Promise.NOTHING_LOST, bounds.with(1, REQUESTS).with(1, EARLY_COMMITS));
    }

    private static Need unlisted(Bounds bounds) {
        return new Need(Promise.VOTERS_ARE_LISTED, bounds);
    }

    private static Need silentLoss(Bounds bounds) {
        return new Need(Promise.LOSS_HAS_HIGHER_EPOCH, bounds);
    }

    @ParameterizedTest
    @EnumSource(Rule.class)
    void aPromiseBreaksWithoutTheRuleAndHoldsWithIt(Rule rule) {
        Need need = needFor(rule);
        assertBreaks(new Design(need.bounds(), rule), need.promise());
        assertKeepsAll(need.bounds());
    }

    /** The list is only a means. This shows the harm of a voter that is missing from it. */
    @Test
    @Tag("slow")
    void anUnlistedVoterLetsTwoGenerationsCommit() {
        Bounds bounds = withRecord(3, 1).with(2, CHANGES).with(1, ELECTIONS).with(1, TAKEOVERS);
        assertBreaks(new Design(bounds, Rule.LIST_BEFORE_PROMOTING), Promise.ONE_GENERATION_COMMITS);
        assertKeepsAll(bounds);
    }

    /** A write during a change can omit only a voter whose removal has begun, and each leader completes that. */
    @Test
    @Tag("slow")
    void aWriteDuringAChangeDoesNoHarmIfItListsBothHalves() {
        Bounds bounds = withRecord(3, 3).with(2, CHANGES).with(2, ELECTIONS).with(1, TAKEOVERS);
        assertNothingBroken(Search.everywhere(
                new Design(bounds, Rule.WRITE_ONLY_BETWEEN_CHANGES),
                Promise.ONE_GENERATION_COMMITS,
                Promise.LOSS_HAS_HIGHER_EPOCH));
    }

    /** {@link Promises} says what false proof excuses. That it needs the excuse is the case of {@link Rule#PROOF}. */
    @Test
    void afterFalseProofTheNewerGenerationHasTheHigherEpochOrAllEntries() {
        Outcome outcome = assertKeepsAll(
                withRecord(3, 2).with(2, TAKEOVERS).with(1, REQUESTS).withFalseProof());
        assertThat(outcome.kinds()).contains(Kind.TAKE_OVER, Kind.TAKE_OVER_WITHOUT_LOSS, Kind.BEGIN_EPOCH);
    }

    static Stream<Bounds> largerBounds() {
        return Stream.of(
                // new ids, joint changes, and leaving
                withoutRecord(4, 3).with(2, ELECTIONS).with(2, CHANGES).with(2, CRASHES),
                withoutRecord(3, 1).with(3, ELECTIONS).with(4, CHANGES).with(1, ORDERS),
                withoutRecord(4, 3)
                        .with(2, ELECTIONS)
                        .with(1, CHANGES)
                        .with(2, ORDERS)
                        .withLearners(),
                // the record, the ttl, and the clean end
                withRecord(4, 3).with(2, ELECTIONS).with(2, CHANGES),
                withRecord(3, 2).with(3, ELECTIONS).with(2, CHANGES).with(1, TIMEOUTS),
                withRecord(3, 1)
                        .with(1, CHANGES)
                        .with(2, TAKEOVERS)
                        .with(1, TIMEOUTS)
                        .with(2, REQUESTS)
                        .with(1, LONG_TTLS)
                        .with(1, CLEAN_ENDS),
                // founding and takeovers
                withRecord(3, 0)
                        .with(1, CHANGES)
                        .with(3, TAKEOVERS)
                        .with(1, TIMEOUTS)
                        .with(1, STRAY_SEALS)
                        .withLearners(),
                withRecord(4, 3)
                        .with(2, ELECTIONS)
                        .with(1, CHANGES)
                        .with(1, TAKEOVERS)
                        .withLearners(),
                withRecord(3, 3).with(1, ELECTIONS).with(2, CHANGES).with(2, TAKEOVERS),
                withRecord(3, 2)
                        .with(1, ELECTIONS)
                        .with(1, CHANGES)
                        .with(2, TAKEOVERS)
                        .with(1, ORDERS)
                        .withLearners(),
                // takeovers without a record
                withoutRecord(4, 3)
                        .with(1, ELECTIONS)
                        .with(1, CHANGES)
                        .with(2, TAKEOVERS)
                        .withLearners(),
                withoutRecord(3, 2)
                        .with(2, ELECTIONS)
                        .with(2, CHANGES)
                        .with(2, TAKEOVERS)
                        .withLearners(),
                // four voters, of which two are enough for a takeover without proof
                withRecord(4, 4).with(1, ELECTIONS).with(1, CHANGES).with(1, TAKEOVERS),
                // early commits
                withoutRecord(4, 3)
                        .with(2, ELECTIONS)
                        .with(1, CHANGES)
                        .with(1, REQUESTS)
                        .with(1, EARLY_COMMITS),
                withRecord(3, 3)
                        .with(1, ELECTIONS)
                        .with(1, CHANGES)
                        .with(1, TAKEOVERS)
                        .with(1, REQUESTS)
                        .with(1, EARLY_COMMITS),
                withRecord(3, 2)
                        .with(2, TAKEOVERS)
                        .with(2, REQUESTS)
                        .with(2, EARLY_COMMITS)
                        .withLearners()
                        .withFalseProof(),
                // false proof
                withRecord(3, 3)
                        .with(2, ELECTIONS)
                        .with(1, CHANGES)
                        .with(1, REQUESTS)
                        .with(1, TAKEOVERS)
                        .withFalseProof(),
                withRecord(3, 2)
                        .with(1, CHANGES)
                        .with(3, TAKEOVERS)
                        .withLearners()
                        .withFalseProof());
    }

    @ParameterizedTest
    @MethodSource("largerBounds")
    @Tag("slow")
    void allPromisesHoldInEveryState(Bounds bounds) {
        assertKeepsAll(bounds);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allPromisesHoldOnRandomWalksWithEightIds(boolean hasFalseProof) {
        Bounds bounds = withRecord(8, 3)
                .withLearners()
                .with(8, ELECTIONS)
                .with(8, CHANGES)
                .with(4, TAKEOVERS)
                .with(4, REQUESTS)
                .with(4, TIMEOUTS)
                .with(3, ORDERS)
                .with(8, EARLY_COMMITS)
                .with(2, LONG_TTLS)
                .with(2, CRASHES)
                .with(1, STRAY_SEALS)
                .with(1, CLEAN_ENDS);
        long seed = TestSize.seed("seed");
        int walks = TestSize.of("elastic.walks", 60, 5_000);
        Outcome outcome = print(
                Search.atRandom(new Design(hasFalseProof ? bounds.withFalseProof() : bounds, null), seed, walks, 120));
        assertThat(outcome.broken())
                .as("%s%nagain with -Dseed=%d", outcome, seed)
                .isNull();
        assertThat(outcome.kinds()).containsAll(EnumSet.complementOf(EnumSet.of(Kind.TRUST_READ)));
    }

    private static void assertBreaks(Design design, Promise promise) {
        Outcome outcome = print(Search.everywhere(design, promise));
        assertThat(outcome.broken()).as("%s", outcome).isEqualTo(promise);
    }

    private static Outcome assertKeepsAll(Bounds bounds) {
        return assertNothingBroken(Search.everywhere(new Design(bounds, null), Promise.values()));
    }

    private static Outcome assertNothingBroken(Outcome outcome) {
        assertThat(print(outcome).broken()).as("%s", outcome).isNull();
        return outcome;
    }

    private static Outcome print(Outcome outcome) {
        if (System.getProperty("elastic.print") != null) {
            System.out.println(outcome);
        }
        return outcome;
    }
}
