package io.whatnot.core.state;

import static io.whatnot.core.model.Target.element;
import static io.whatnot.core.state.Answers.done;
import static io.whatnot.core.state.Answers.granted;
import static io.whatnot.core.state.Answers.refused;
import static io.whatnot.core.state.Answers.written;
import static io.whatnot.core.state.rules.TtlBounds.USUAL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.state.rules.TtlBounds;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How long a recovery takes, and how an administrator ends it. */
class TtlBoundsTest {
    private static final long DAY = 86_400_000;
    private static final long MINUTE = 60_000;
    private static final long ROUNDED_MINUTE = 65_536;

    private final Machine machine = new Machine().found(FeatureLevel.TWELFTH);
    private final Client usual = machine.open("usual", 10_000);

    private static TtlBounds settle(Machine machine, long revision) {
        done(machine.send(new Request(0, 0, 0, List.of(), "", new ClusterCommand.SettleTtl(revision))));
        return TtlBounds.of(machine.state());
    }

    private TtlBounds settle() {
        return settle(machine, machine.revision());
    }

    @Test
    void theTtlsOfLeasesDoNotCount() {
        LeaseId lease = granted(usual.lockFor(DAY / 2, element("/a"))).id();
        usual.renew(lease, DAY);
        machine.reform(7, 0);
        machine.pass(USUAL_MILLIS - 1);
        assertThat(machine.state().isRecovering()).isTrue();
        machine.pass(1);
        assertThat(machine.state().isRecovering()).isFalse();
    }

    @Test
    void theBoundFallsWhenNoSessionNeedsIt() {
        Client patient = machine.open("patient", MINUTE);
        assertThat(settle()).isEqualTo(new TtlBounds(ROUNDED_MINUTE, ROUNDED_MINUTE));
        patient.close();
        assertThat(settle()).isEqualTo(new TtlBounds(USUAL_MILLIS, USUAL_MILLIS));
    }

    @Test
    void aLongBoundOfAnEarlierLevelFalls() {
        Machine old = new Machine().found(FeatureLevel.STRICTER_ACCESS);
        Client client = old.open("client", 10_000);
        granted(client.lockFor(DAY, element("/a")));
        assertThat(old.state().longestTtlMillis()).isGreaterThan(DAY);
        done(client.raiseLevel(FeatureLevel.TWELFTH));
        assertThat(settle(old, old.revision()).longestMillis()).isEqualTo(USUAL_MILLIS);
    }

    @Test
    void aTtlIsSharedOnlyIfAllMembersKnowItsSession() {
        Client patient = machine.open("patient", MINUTE);
        assertThat(settle(machine, patient.session() - 1)).isEqualTo(new TtlBounds(ROUNDED_MINUTE, USUAL_MILLIS));
        assertThat(settle(machine, patient.session()).sharedMillis()).isEqualTo(ROUNDED_MINUTE);
    }

    @Test
    void aSharedTtlStaysForASessionThatTheMembersDoNotKnowYet() {
        Client first = machine.open("first", MINUTE);
        settle();
        first.close();
        Client second = machine.open("second", MINUTE);
        assertThat(settle(machine, second.session() - 1).sharedMillis()).isEqualTo(ROUNDED_MINUTE);
    }

    @Test
    void nothingFallsAndNothingIsSharedDuringARecovery() {
        machine.open("patient", MINUTE);
        settle();
        machine.reform(7, 2 * ROUNDED_MINUTE);
        assertThat(settle()).isEqualTo(new TtlBounds(2 * ROUNDED_MINUTE, 0));
    }

    @Test
    void anAdministratorEndsARecoveryAndWithItTheSessionsThatHaveNotReported() {
        Client absent = machine.open("absent", MINUTE);
        granted(absent.lock(element("/absent")));
        Result.Granted kept = granted(usual.lock(element("/kept")));
        machine.reform(7, 0);
        usual.reclaim(usual.held(kept, 0, element("/kept")));
        Client operator = machine.open("operator", 10_000);
        refused(ErrorCode.RECOVERING, operator.put("/absent", "1"));

        done(operator.send(new AdminCommand.EndRecovery()));
        machine.pass(1);

        written(operator.put("/absent", "1"));
        assertThat(usual.holds(kept.id())).isTrue();
        refused(ErrorCode.SESSION_EXPIRED, absent.heartbeat());
        done(operator.send(new AdminCommand.EndRecovery()));
    }
}
