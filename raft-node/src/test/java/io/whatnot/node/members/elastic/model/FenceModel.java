package io.whatnot.node.members.elastic.model;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fence in discrete time: the voters A and B, of which Raft lets one lead, a client, and a taker that reaches only the
 * record. Any message may take any time, which also stands for pauses. {@link Model} has no time; there, a takeover by the
 * fence is one by a false proof.
 *
 * @param fenceOfA in ticks
 * @param fenceOfB in ticks; 0 for none
 * @param without the rule that is left out
 */
record FenceModel(int fenceOfA, int fenceOfB, @Nullable Rule without) {
    enum Rule {
        /** A leader serves only for its time after a renewal. */
        LEADER_STOPS,
        /** That time counts from the sending of the renewal, and not from its answer. */
        COUNT_FROM_SENDING,
        /** A write that has found another version is no renewal. */
        ONLY_SUCCESS_RENEWS,
        /** Each renewal makes a new version. */
        RENEWAL_CHANGES_VERSION,
        /** A leader does not replace the record of a newer generation. */
        NEWER_GENERATION_WINS,
        /** A follower counts the age of its leader's renewal from its own request, and not from the answer. */
        INHERIT_FROM_ASKING,
        /** It inherits that age, and not the time that its leader has left. */
        INHERIT_THE_AGE,
        /** The record has the longest time of its voters. */
        LONGEST_FENCE,
        /** It has none if a voter has none. */
        ALL_VOTERS_FENCED,
        /** A taker counts from the answer to its read, and not from the request. */
        WATCH_FROM_ANSWER,
        /** It begins again with each new version. */
        WATCH_ONE_VERSION,
        /** It replaces only the version that it has watched. */
        REPLACE_WHAT_WAS_WATCHED,
        /** It adds the drift of the clocks. */
        DRIFT,
        /** No client is promised time beyond the fence. */
        PROMISE_WITHIN_FENCE,
        /** An answer shows a later cluster time if that has stood still, so that the client does not extend an old promise. */
        LATER_TIME,
        /** A follower that answers from its own replica shows the time only if its fence outlasts the ttl. */
        FOLLOWER_KEEPS_THE_FENCE
    }

    static final String ONE_SERVES = "no leader serves after a takeover";
    static final String ONE_HOLDER = "no client counts on a lease when the new generation grants it";

    private static final int TTL = 2;
    private static final int WRITES_MAX = 2;

    // The variables. An age counts the ticks of its owner's clock. A call is IDLE, SENT, or has an answer on its way.
    private static final int VERSION = 0;
    private static final int RECORDED_FENCE = 1;
    private static final int HAS_NEW_GENERATION = 2;
    private static final int LEADER = 3;
    private static final int AGE_OF_A = 4;
    private static final int AGE_OF_B = 5;
    private static final int WRITE = 6;
    private static final int WRITER = 7;
    private static final int WRITE_EXPECTS = 8;
    private static final int WRITE_AGE = 9;
    private static final int WRITES = 10;
    private static final int CHECK_IN = 11;
    private static final int CHECK_IN_AGE = 12;
    private static final int TOLD_AGE = 13;
    private static final int READ = 14;
    private static final int READ_AGE = 15;
    private static final int READ_VERSION = 16;
    private static final int READ_FENCE = 17;
    private static final int WATCHED = 18;
    private static final int WATCHED_FENCE = 19;
    private static final int WATCH_AGE = 20;
    /** 0 before the takeover, and then one more than its age. */
    private static final int TAKEOVER = 21;

    private static final int LEASE_LEFT = 22;
    private static final int HAS_DRIFTED = 23;
    /** What is left of the last promise, in cluster time. */
    private static final int PROMISED = 24;

    private static final int VARIABLES = 25;

    private static final int IDLE = 0;
    private static final int SENT = 1;
    private static final int ANSWERED = 2;
    private static final int REFUSED = 3;
    private static final int OVER = 4;

    private static final int A = 0;
    private static final int B = 1;

    /** Visits all states, breadth first. A leads at the start, and has just written version 1. */
    State.Result explore() {
        State start = new State(new byte[VARIABLES], null, "")
                .with(VERSION, 1)
                .with(RECORDED_FENCE, fenceOfBoth())
                .with(AGE_OF_B, ageMax());
        return start.explore(this::steps, this::grants, this::broken);
    }

    private boolean grants(State state) {
        return state.get(TAKEOVER) > (fenceOfA == fenceOfB ? 0 : TTL); // a recovery follows unless the fences are equal
    }

    private @Nullable String broken(State state) {
        return state.get(TAKEOVER) > 0 && serves(state)
                ? ONE_SERVES
                : grants(state) && state.get(LEASE_LEFT) > 0 ? ONE_HOLDER : null;
    }

    private boolean has(Rule rule) {
        return rule != without;
    }

    private int fenceOf(int voter) {
        return voter == A ? fenceOfA : fenceOfB;
    }

    private int fenceOfBoth() {
        if (fenceOfB == 0 && has(Rule.ALL_VOTERS_FENCED)) {
            return 0;
        }
        return has(Rule.LONGEST_FENCE) ? Math.max(fenceOfA, fenceOfB) : fenceOfA;
    }

    /** No rule tells greater ages apart. */
    private int ageMax() {
        return Math.max(fenceOfA, fenceOfB) + 1;
    }

    private boolean serves(State state) {
        int leader = state.get(LEADER);
        return !has(Rule.LEADER_STOPS) || fenceOf(leader) == 0 || state.get(AGE_OF_A + leader) < fenceOf(leader);
    }

    private List<State> steps(State state) {
        List<State> steps = new ArrayList<>();
        steps.add(tick(state.next("a tick passes"), true).with(PROMISED, Math.max(0, state.get(PROMISED) - 1)));
        steps.add(tick(state.next("a tick passes, but the cluster's time stands still"), true));
        if (state.get(HAS_DRIFTED) == 0) {
            steps.add(tick(
                    state.next("a tick passes, but not on the voters' clocks").with(HAS_DRIFTED, 1), false));
        }
        if (serves(state)) {
            int leader = state.get(LEADER);
            int left = fenceOf(leader) == 0 ? TTL : Math.max(0, fenceOf(leader) - state.get(AGE_OF_A + leader));
            int promised = has(Rule.PROMISE_WITHIN_FENCE) ? Math.min(TTL, left) : TTL;
            steps.add(countsOn(state.next("the leader confirms a lease"), promised)
                    .with(PROMISED, promised));
            int shown = has(Rule.LATER_TIME) ? Math.min(state.get(PROMISED), left) : state.get(PROMISED);
            steps.add(countsOn(state.next("the leader shows its time"), shown));
        }
        if (state.get(LEADER) == A
                && (fenceOfB == 0 || fenceOfB - state.get(AGE_OF_B) >= TTL || !has(Rule.FOLLOWER_KEEPS_THE_FENCE))) {
            steps.add(countsOn(state.next("B shows the time of an entry"), state.get(PROMISED)));
        }
        if (state.get(LEADER) == A) {
            steps.add(state.next("B is elected").with(LEADER, B));
        }
        renew(steps, state);
        checkIn(steps, state);
        if (state.get(TAKEOVER) == 0) {
            takeOver(steps, state);
        }
        return steps;
    }

    private static State countsOn(State next, int ticks) {
        return next.with(LEASE_LEFT, Math.max(next.get(LEASE_LEFT), ticks));
    }

    /** The client's lease ends by the voters' clock, which is the worse case. */
    private State tick(State next, boolean forVoters) {
        if (forVoters) {
            grow(next, AGE_OF_A, true);
            grow(next, AGE_OF_B, true);
            grow(next, WRITE_AGE, next.get(WRITE) != IDLE);
            grow(next, CHECK_IN_AGE, next.get(CHECK_IN) == SENT || next.get(CHECK_IN) == ANSWERED);
            next.with(LEASE_LEFT, Math.max(0, next.get(LEASE_LEFT) - 1));
        }
        grow(next, READ_AGE, next.get(READ) != IDLE && !has(Rule.WATCH_FROM_ANSWER));
        grow(next, WATCH_AGE, next.get(WATCHED) != 0);
        // The recovery has its own allowance for drift.
        grow(next, TAKEOVER, next.get(TAKEOVER) != 0 && forVoters);
        return next;
    }

    private void grow(State state, int age, boolean counts) {
        state.with(age, counts ? Math.min(ageMax(), state.get(age) + 1) : state.get(age));
    }

    /** B writes after it has removed A, so the record then has only its own time. */
    private void renew(List<State> steps, State state) {
        int writer = state.get(WRITER);
        switch (state.get(WRITE)) {
            case IDLE -> {
                if (state.get(WRITES) < WRITES_MAX
                        && (state.get(HAS_NEW_GENERATION) == 0 || !has(Rule.NEWER_GENERATION_WINS))) {
                    steps.add(state.next("the leader reads the record, and sends a renewal")
                            .with(WRITE, SENT)
                            .with(WRITER, state.get(LEADER))
                            .with(WRITE_EXPECTS, state.get(VERSION))
                            .with(WRITES, state.get(WRITES) + 1));
                }
            }
            case SENT -> {
                if (state.get(WRITE_EXPECTS) != state.get(VERSION)) {
                    steps.add(state.next("the renewal finds another version")
                            .with(WRITE, REFUSED)
                            .clear(WRITE_EXPECTS));
                } else {
                    steps.add(state.next("the renewal takes effect")
                            .with(WRITE, ANSWERED)
                            .with(VERSION, state.get(VERSION) + (has(Rule.RENEWAL_CHANGES_VERSION) ? 1 : 0))
                            .with(RECORDED_FENCE, writer == A ? fenceOfBoth() : fenceOfB)
                            .clear(HAS_NEW_GENERATION, WRITE_EXPECTS));
                }
            }
            default -> {
                State next = state.next("the answer to the renewal arrives").clear(WRITE, WRITER, WRITE_AGE);
                if (state.get(WRITE) == ANSWERED || !has(Rule.ONLY_SUCCESS_RENEWS)) {
                    learn(next, writer, has(Rule.COUNT_FROM_SENDING) ? state.get(WRITE_AGE) : 0);
                }
                steps.add(next);
                steps.add(state.next("the answer to the renewal is lost").clear(WRITE, WRITER, WRITE_AGE));
            }
        }
    }

    private static void learn(State state, int voter, int age) {
        state.with(AGE_OF_A + voter, Math.min(state.get(AGE_OF_A + voter), age));
    }

    private void checkIn(List<State> steps, State state) {
        boolean leads = state.get(LEADER) == A;
        if (state.get(CHECK_IN) == IDLE && leads) {
            steps.add(state.next("B checks in").with(CHECK_IN, SENT));
        } else if (state.get(CHECK_IN) == SENT && leads) {
            steps.add(state.next("A answers B").with(CHECK_IN, ANSWERED).with(TOLD_AGE, state.get(AGE_OF_A)));
        } else if (state.get(CHECK_IN) == ANSWERED) {
            State next = state.next("B gets the answer").with(CHECK_IN, OVER).clear(CHECK_IN_AGE, TOLD_AGE);
            int age = state.get(TOLD_AGE) + (has(Rule.INHERIT_FROM_ASKING) ? state.get(CHECK_IN_AGE) : 0);
            learn(next, B, has(Rule.INHERIT_THE_AGE) ? age : age + fenceOfB - fenceOfA);
            steps.add(next);
        }
    }

    private void takeOver(List<State> steps, State state) {
        switch (state.get(READ)) {
            case IDLE -> steps.add(state.next("the taker sends a read").with(READ, SENT));
            case SENT ->
                steps.add(state.next("the record answers the taker")
                        .with(READ, ANSWERED)
                        .with(READ_VERSION, state.get(VERSION))
                        .with(READ_FENCE, state.get(RECORDED_FENCE)));
            default -> {
                State next = state.next("the taker gets the answer")
                        .with(WATCHED, state.get(READ_VERSION))
                        .with(WATCHED_FENCE, state.get(READ_FENCE))
                        .clear(READ, READ_AGE, READ_VERSION, READ_FENCE);
                boolean isNew = state.get(READ_VERSION) != state.get(WATCHED) && has(Rule.WATCH_ONE_VERSION);
                steps.add(isNew || state.get(WATCHED) == 0 ? next.with(WATCH_AGE, state.get(READ_AGE)) : next);
            }
        }
        int fence = state.get(WATCHED_FENCE);
        if (fence != 0
                && state.get(WATCH_AGE) >= fence + (has(Rule.DRIFT) ? 1 : 0)
                && (state.get(WATCHED) == state.get(VERSION) || !has(Rule.REPLACE_WHAT_WAS_WATCHED))) {
            steps.add(state.next("the taker replaces the record")
                    .with(VERSION, state.get(VERSION) + 1)
                    .with(HAS_NEW_GENERATION, 1)
                    .with(TAKEOVER, 1)
                    .clear(READ, READ_AGE, READ_VERSION, READ_FENCE, WATCHED, WATCHED_FENCE, WATCH_AGE));
        }
    }
}
