package io.whatnot.node.members.elastic.model;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One leader, one newcomer, and one kind of accident, in discrete time. Statements take no time here; {@link FenceModel} has their
 * delays, and {@link LostRowsModel} a table that goes back in time. The leader has just begun, so a client of the generation before still counts on a lease.
 *
 * @param without the rule that is left out
 */
record TableModel(Accident accident, @Nullable Rule without) {
    enum Accident {
        /** The leader stays with the old primary, whose writes succeed when their time limit ends the wait for the standby. */
        FAILOVER,
        /** The newcomer's data source moves to a copy. */
        COPIED,
        /** The leader may die, and the newcomer has its address either way. */
        KILLED
    }

    enum Rule {
        /** A write that has reached its time limit has failed. */
        LATE_WRITE_FAILS(Accident.FAILOVER),
        /** The leader must find the newcomer's nonce. */
        LEADER_FINDS_NONCE(Accident.COPIED),
        /** Each search has a new nonce. */
        FRESH_NONCE(Accident.COPIED),
        /** Only a proof of death replaces the fence, and not an equal address. */
        PROOF_OF_DEATH(Accident.KILLED),
        /** The recovery is skipped only if the record names a sole holder. */
        ONLY_SOLE_HOLDER(Accident.KILLED),
        /** Another client gets a session only when the record no longer says that. */
        RECORD_BEFORE_SESSION(Accident.KILLED),
        /** A leader says it only when its own recovery is over. */
        SOLE_AFTER_RECOVERY(Accident.KILLED);

        final Accident accident;

        Rule(Accident accident) {
            this.accident = accident;
        }
    }

    static final String SAME_TABLE = "no instance joins the cluster of another table";

    private static final int FENCE = 4;
    private static final int TTL = 2;

    private static final int HAS_HAPPENED = 0;
    private static final int AGE = 1;
    private static final int RECOVERY_LEFT = 2;
    private static final int HAS_COMPANY = 3;
    /** Of a client in another process. */
    private static final int LEASE_LEFT = 4;

    private static final int SAYS_SOLE = 5;
    private static final int LEADER_SEES_NONCE = 6;
    /** 0 before the newcomer's first look, and then one more than the time for which it has seen no change. */
    private static final int WATCH = 7;

    private static final int IS_RENEWED = 8;
    private static final int HAS_JOINED_STRANGER = 9;
    private static final int HAS_TAKEN_OVER = 10;
    private static final int NEXT_RECOVERY_LEFT = 11;
    private static final int VARIABLES = 12;

    State.Result explore() {
        return new State(new byte[VARIABLES], null, "")
                .with(RECOVERY_LEFT, TTL)
                .with(LEASE_LEFT, TTL)
                .explore(this::steps, TableModel::grants, this::broken);
    }

    private boolean has(Rule rule) {
        return rule != without;
    }

    private boolean after(Accident kind, State state) {
        return accident == kind && state.get(HAS_HAPPENED) == 1;
    }

    private boolean serves(State state) {
        return !after(Accident.KILLED, state) && state.get(AGE) < FENCE;
    }

    private static boolean grants(State state) {
        return state.get(HAS_TAKEN_OVER) == 1 && state.get(NEXT_RECOVERY_LEFT) == 0;
    }

    private @Nullable String broken(State state) {
        if (accident == Accident.COPIED) {
            return state.get(HAS_JOINED_STRANGER) == 1 ? SAME_TABLE : null;
        }
        if (state.get(HAS_TAKEN_OVER) == 1 && serves(state)) {
            return FenceModel.ONE_SERVES;
        }
        return grants(state) && state.get(LEASE_LEFT) > 0 ? FenceModel.ONE_HOLDER : null;
    }

    private List<State> steps(State state) {
        List<State> steps = new ArrayList<>();
        steps.add(tick(state.next("a tick passes")));
        steps.add(happen(state.next(accident.name()).with(HAS_HAPPENED, 1)));
        if (!after(Accident.KILLED, state)) {
            lead(steps, state);
        }
        if (state.get(HAS_TAKEN_OVER) == 0) {
            search(steps, state);
        }
        return steps;
    }

    private static State tick(State next) {
        for (int left : new int[] {RECOVERY_LEFT, LEASE_LEFT, NEXT_RECOVERY_LEFT}) {
            next.with(left, Math.max(0, next.get(left) - 1));
        }
        return next.with(AGE, Math.min(FENCE, next.get(AGE) + 1))
                .with(WATCH, next.get(WATCH) == 0 ? 0 : Math.min(FENCE + 1, next.get(WATCH) + 1));
    }

    private State happen(State next) {
        return switch (accident) {
            case COPIED -> has(Rule.FRESH_NONCE) ? next.clear(LEADER_SEES_NONCE) : next;
            case FAILOVER, KILLED -> next;
        };
    }

    private void lead(List<State> steps, State state) {
        if (after(Accident.COPIED, state) || (after(Accident.FAILOVER, state) && !has(Rule.LATE_WRITE_FAILS))) {
            steps.add(state.next("the leader renews a record that the newcomer does not see")
                    .clear(AGE));
        } else if (!after(Accident.FAILOVER, state) && state.get(HAS_TAKEN_OVER) == 0) {
            boolean isSole =
                    state.get(HAS_COMPANY) == 0 && (state.get(RECOVERY_LEFT) == 0 || !has(Rule.SOLE_AFTER_RECOVERY));
            steps.add(state.next("the leader renews")
                    .clear(AGE)
                    .with(IS_RENEWED, 1)
                    .with(SAYS_SOLE, isSole ? 1 : 0));
        }
        if (serves(state)) {
            State next = state.next("another process asks for a lease").with(HAS_COMPANY, 1);
            steps.add(
                    state.get(SAYS_SOLE) == 0 || !has(Rule.RECORD_BEFORE_SESSION) ? next.with(LEASE_LEFT, TTL) : next);
        }
    }

    private void search(List<State> steps, State state) {
        boolean isNews = state.get(WATCH) == 0 || state.get(IS_RENEWED) == 1;
        State looked = state.next("the newcomer enters itself, and reads the record")
                .with(WATCH, isNews ? 1 : state.get(WATCH))
                .clear(IS_RENEWED);
        steps.add(after(Accident.COPIED, state) ? looked : looked.with(LEADER_SEES_NONCE, 1));

        if (after(Accident.COPIED, state) && (looked.get(LEADER_SEES_NONCE) == 1 || !has(Rule.LEADER_FINDS_NONCE))) {
            steps.add(looked.next("it joins the leader").with(HAS_JOINED_STRANGER, 1));
        }
        if (looked.get(WATCH) > FENCE) {
            steps.add(takeOver(looked.next("it takes over by the fence"), TTL));
        }
        if (after(Accident.KILLED, state) || !has(Rule.PROOF_OF_DEATH)) {
            steps.add(takeOver(
                    looked.next("it takes the leader for dead"),
                    state.get(SAYS_SOLE) == 1 || !has(Rule.ONLY_SOLE_HOLDER) ? 0 : TTL));
        }
    }

    private static State takeOver(State next, int recovery) {
        return next.with(HAS_TAKEN_OVER, 1).with(NEXT_RECOVERY_LEFT, recovery);
    }
}
