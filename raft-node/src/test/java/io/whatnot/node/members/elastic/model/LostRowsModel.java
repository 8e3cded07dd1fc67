package io.whatnot.node.members.elastic.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Two instances that reach the record but never each other, in discrete time. A leads at the start, and B searches. The store can go
 * back to a backup, which stands for a lagging standby too. Statements take no time here; {@link FenceModel} has their delays.
 *
 * @param without the rules that are left out
 */
record LostRowsModel(Accident accident, Set<Rule> without) {
    enum Accident {
        /** The record vanishes. */
        LOST,
        /** Another server shows an old record, or the table is created again. */
        FAILOVER,
        /** An old record is loaded into the living table. */
        RELOADED,
        /** Kubernetes says that the pod of A is gone, because somebody has deleted it by force. */
        POD_VANISHES
    }

    enum Rule {
        /** An instance that finds no record waits for the fence, and not only for two renewals. */
        MISSING_COSTS_FENCE(Accident.LOST),
        /** So does one that finds an ended cluster in another incarnation. */
        UNPROVEN_COSTS_FENCE(Accident.FAILOVER),
        /** A row shows who has written it. */
        RELOAD_SHOWS(Accident.RELOADED),
        /** A taker begins its wait again if the store may have gone back to the version that it has watched. */
        ACCIDENT_RESTARTS_WAIT(Accident.FAILOVER),
        /** No client is promised time beyond the fence. Otherwise a recovery follows a takeover, but not a first start. */
        PROMISE_WITHIN_FENCE(Accident.LOST),
        /** A leader whose fence has closed, and whose record is unproven, waits for the time of a fence. */
        LEADER_DOUBTS(Accident.FAILOVER),
        /** It also waits if the record is of another generation. */
        RIVAL_IS_DOUBTED(Accident.FAILOVER),
        /** The record passes the doubt on to the next leader. */
        DOUBT_IS_RECORDED(Accident.FAILOVER),
        /** Only the kubelet proves the end of a process. */
        VANISHING_PROVES_NOTHING(Accident.POD_VANISHES);

        final Accident accident;

        Rule(Accident accident) {
            this.accident = accident;
        }
    }

    private static final int FENCE = 3;
    private static final int FIRST_WAIT = 1;
    private static final int TTL = 2;
    private static final int ACCIDENTS_MAX = 2;

    private static final int A = 0;
    private static final int B = 1;

    // The variables of A, each followed by that of B.
    private static final int LEADS = 0;
    private static final int AGE = 2;
    private static final int DOUBT_LEFT = 4;
    private static final int LEASE_LEFT = 6;

    private static final int RECORD = 8;
    private static final int IS_PROVEN = 9;
    private static final int IS_DOUBTED = 10;
    private static final int BACKUP = 11;
    private static final int BACKUP_IS_CURRENT = 12;
    private static final int BACKUP_IS_WATCHED = 13;
    private static final int HAS_CHANGED = 14;
    /** 0 before B's first look, and then one more than the time for which it has seen no change. */
    private static final int WATCH = 15;

    private static final int HAS_TAKEN_OVER = 16;
    private static final int RECOVERY_LEFT = 17;
    private static final int ACCIDENTS = 18;
    private static final int VARIABLES = 19;

    // The values of a record. B's generation is the newer one.
    private static final int NONE = 0;
    private static final int ENDED = 1;
    private static final int OF_A = 2;
    private static final int OF_B = 3;

    State.Result explore() {
        return new State(new byte[VARIABLES], null, "")
                .with(LEADS + A, 1)
                .with(AGE + B, FENCE)
                .with(RECORD, OF_A)
                .with(IS_PROVEN, 1)
                .with(BACKUP, ENDED)
                .explore(this::steps, state -> state.get(LEASE_LEFT + B) > 0, LostRowsModel::broken);
    }

    private boolean has(Rule rule) {
        return !without.contains(rule);
    }

    private static @Nullable String broken(State state) {
        return state.get(LEASE_LEFT + A) > 0 && state.get(LEASE_LEFT + B) > 0 ? FenceModel.ONE_HOLDER : null;
    }

    private List<State> steps(State state) {
        List<State> steps = new ArrayList<>(List.of(tick(state.next("a tick passes"))));
        steps.add(state.next("the record is saved")
                .with(BACKUP, state.get(RECORD))
                .with(BACKUP_IS_CURRENT, 1)
                .with(BACKUP_IS_WATCHED, 1 - state.get(HAS_CHANGED)));
        if (state.get(ACCIDENTS) < ACCIDENTS_MAX) {
            steps.add(happen(state.next(accident.name()).with(ACCIDENTS, state.get(ACCIDENTS) + 1)));
        }
        lead(steps, state, A);
        lead(steps, state, B);
        if (state.get(HAS_TAKEN_OVER) == 0) {
            search(steps, state);
        }
        return steps;
    }

    private static State tick(State next) {
        for (int left : new int[] {DOUBT_LEFT + A, DOUBT_LEFT + B, LEASE_LEFT + A, LEASE_LEFT + B, RECOVERY_LEFT}) {
            next.with(left, Math.max(0, next.get(left) - 1));
        }
        return next.with(AGE + A, Math.min(FENCE, next.get(AGE + A) + 1))
                .with(AGE + B, Math.min(FENCE, next.get(AGE + B) + 1))
                .with(WATCH, next.get(WATCH) == 0 ? 0 : Math.min(FENCE + 1, next.get(WATCH) + 1));
    }

    private State happen(State next) {
        if (accident == Accident.POD_VANISHES) {
            return next;
        }
        boolean isHidden = accident == Accident.RELOADED && !has(Rule.RELOAD_SHOWS);
        boolean looksUnchanged = next.get(BACKUP_IS_WATCHED) == 1 && (isHidden || !has(Rule.ACCIDENT_RESTARTS_WAIT));
        return next.with(RECORD, accident == Accident.LOST ? NONE : next.get(BACKUP))
                .with(IS_PROVEN, isHidden ? 1 : 0)
                .with(HAS_CHANGED, looksUnchanged ? 0 : 1)
                .clear(IS_DOUBTED);
    }

    private void lead(List<State> steps, State state, int who) {
        if (state.get(LEADS + who) == 0) {
            return;
        }
        String name = who == A ? "A" : "B";
        int left = FENCE - state.get(AGE + who);
        if (left > 0 && (who == A || state.get(RECOVERY_LEFT) == 0)) {
            steps.add(state.next(name + " confirms a lease")
                    .with(LEASE_LEFT + who, has(Rule.PROMISE_WITHIN_FENCE) ? Math.min(TTL, left) : TTL));
        }
        if (who == A && state.get(RECORD) == OF_B) {
            steps.add(state.next("A finds a newer generation, and stops").clear(LEADS + A));
            return;
        }
        steps.add(renew(state.next(name + " renews"), who, false));
        steps.add(renew(state.next(name + " renews in a new term").clear(DOUBT_LEFT + who), who, true));
    }

    private State renew(State next, int who, boolean isNewTerm) {
        boolean isProven = next.get(IS_PROVEN) == 1
                && (next.get(RECORD) == OF_A + who || !has(Rule.RIVAL_IS_DOUBTED))
                && !(isNewTerm && next.get(IS_DOUBTED) == 1 && has(Rule.DOUBT_IS_RECORDED));
        if (!isProven && has(Rule.LEADER_DOUBTS)) {
            next.with(DOUBT_LEFT + who, FENCE);
        }
        if (next.get(AGE + who) < FENCE || next.get(DOUBT_LEFT + who) == 0) {
            next.clear(AGE + who);
        }
        return write(next, who).with(IS_DOUBTED, next.get(DOUBT_LEFT + who) > 0 ? 1 : 0);
    }

    private static State write(State next, int who) {
        return next.with(RECORD, OF_A + who)
                .with(IS_PROVEN, 1)
                .with(HAS_CHANGED, 1)
                .clear(BACKUP_IS_CURRENT, IS_DOUBTED);
    }

    private void search(List<State> steps, State state) {
        State looked = state.next("B reads the record")
                .with(WATCH, state.get(WATCH) == 0 || state.get(HAS_CHANGED) == 1 ? 1 : state.get(WATCH))
                .with(BACKUP_IS_WATCHED, state.get(BACKUP_IS_CURRENT))
                .clear(HAS_CHANGED);
        steps.add(looked);
        int record = state.get(RECORD);
        int wait = FENCE;
        if (record == NONE && !has(Rule.MISSING_COSTS_FENCE)) {
            wait = FIRST_WAIT;
        } else if (record == ENDED) {
            wait = state.get(IS_PROVEN) == 1 ? 0 : has(Rule.UNPROVEN_COSTS_FENCE) ? FENCE : FIRST_WAIT;
        } else if (accident == Accident.POD_VANISHES
                && state.get(ACCIDENTS) > 0
                && !has(Rule.VANISHING_PROVES_NOTHING)) {
            wait = 0;
        }
        if (looked.get(WATCH) > wait) {
            steps.add(write(looked.next("B takes over"), B)
                    .with(LEADS + B, 1)
                    .with(HAS_TAKEN_OVER, 1)
                    .with(RECOVERY_LEFT, record == OF_A && !has(Rule.PROMISE_WITHIN_FENCE) ? TTL : 0)
                    .clear(WATCH, BACKUP_IS_WATCHED));
        }
    }
}
