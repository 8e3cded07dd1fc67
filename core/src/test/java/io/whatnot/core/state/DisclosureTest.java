package io.whatnot.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.ScriptedLog;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.leader.MemoryLimit;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Transaction.Compare;
import io.whatnot.core.state.queries.Disclosure;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Examples of what a user is told. {@link NoLeaksTest} checks the rule at random. */
@ParameterizedClass
@ValueSource(ints = {FeatureLevel.STRICTER_ACCESS, FeatureLevel.TWELFTH})
class DisclosureTest {
    private final Machine machine;
    private final Client root;
    private final Client ann;

    DisclosureTest(int level) {
        machine = new Machine().found(level).controlAccess("root");
        root = machine.openAs("root");
        root.allow("team", "/shared", Right.READ, Right.LOCK);
        root.grant("ann", "team");
        ann = machine.openAs("ann");
    }

    @Test
    void aRefusalToRevokeIsTheSameWhetherTheLeaseExistsOrNot() {
        root.lock(Target.element("/secret"));
        LeaseId id = root.last();
        Result whileHeld = send(ann, new AdminCommand.Revoke(id));
        root.release(id);

        assertThat(whileHeld).isEqualTo(send(ann, new AdminCommand.Revoke(id)));
        assertThat(whileHeld).asString().contains("PERMISSION_DENIED", "may not revoke " + id);
    }

    @Test
    void aLeaseIsHeldOnlyForThoseWhoMayKnowOfIt() {
        root.allow("team", "/own", Right.LOCK);
        root.lock(Target.element("/secret"));
        LeaseId secret = root.last();
        root.lock(Target.element("/shared/1"));
        LeaseId shared = root.last();
        ann.lock(Target.element("/own"));
        LeaseId own = ann.last();

        assertThat(List.of(secret, shared, own))
                .map(id -> ((Result.Transacted) send(ann, whenHeld(id))).succeeded())
                .containsExactly(false, true, true);
        assertThat(((Result.Transacted) send(root, whenHeld(secret))).succeeded())
                .isTrue();
    }

    @Test
    void theStateMachineComparesAHiddenLeaseAsOlderNodesDoUntilLevel12() {
        root.lock(Target.element("/secret"));

        Result.Transacted result = (Result.Transacted) ann.send(whenHeld(root.last()));

        assertThat(result.succeeded()).isEqualTo(machine.state().level() < FeatureLevel.TWELFTH);
    }

    @Test
    void duringARecoveryAHiddenLeaseThatWasReclaimedLooksLikeAnUnknownOne() {
        Result.Granted granted = (Result.Granted) root.lock(Target.element("/secret"));
        machine.reform(5, 1_000);
        root.reclaim(root.held(granted, 0, Target.element("/secret")));
        ann.reclaim();

        Result hidden = send(ann, whenHeld(granted.id()));

        assertThat(hidden).isEqualTo(send(ann, whenHeld(new LeaseId(root.session(), 99))));
        assertThat(((Refused) hidden).code()).isEqualTo(ErrorCode.RECOVERING);
    }

    @Test
    void aDeadlockIsReportedUpToItsFirstHiddenWait() {
        circleThrough("/secret");

        Refused refused = (Refused) send(ann, ann.locking(0, Client.WAIT, Target.element("/shared/2")));

        assertThat(refused.message()).contains("deadlock of 3 owners", "who holds /shared/2", "user ann may not read");
        assertThat(refused).asString().doesNotContain("secret");
        assertThat(((Detail.Deadlock) refused.detail()).cycle()).hasSize(1);
    }

    @Test
    void aReadableDeadlockIsReportedWhole() {
        circleThrough("/shared/3");

        Refused refused = (Refused) send(ann, ann.locking(0, Client.WAIT, Target.element("/shared/2")));

        assertThat(refused).isEqualTo(machine.last().results().get(0));
        assertThat(((Detail.Deadlock) refused.detail()).cycle()).hasSize(3);
    }

    @Test
    void aDeadlockThatIsFoundLaterIsHiddenToo() {
        root.createNamespace();
        root.deadlockBreak(false);
        circleThrough("/secret");
        ann.lock(Target.element("/shared/2"));

        root.deadlockBreak(true);

        Applied.Push push = machine.last().pushes().get(0);
        assertThat(push).asString().contains("DEADLOCK", "secret");
        assertThat(Disclosure.push(machine.state(), push))
                .asString()
                .contains("DEADLOCK")
                .doesNotContain("secret");
    }

    @Test
    void aFullClusterDoesNotTellWhetherAHiddenElementExists() {
        root.put("/secret", "a long value");
        ScriptedLog full = new ScriptedLog();
        full.memory = new ReplicatedLog.Memory(1L << 30, 0, 99);
        MemoryLimit limit = new MemoryLimit("here", full, List.of());
        Command shorter = root.putting("/secret", "x", 0, false, Condition.NONE);

        assertThat(limit.refuse(root.request(shorter), machine.state())).isNull();
        assertThat(limit.refuse(ann.request(shorter), machine.state())).isNotNull();
    }

    /** All that is missing is a request of ann for /shared/2. */
    private void circleThrough(String path) {
        ann.lock(Target.element("/shared/1"));
        root.as("x").lock(Target.element("/shared/2"));
        root.as("y").lock(Target.element(path));
        root.as("x").lock(Target.element(path));
        root.as("y").lock(Target.element("/shared/1"));
    }

    private static Command whenHeld(LeaseId id) {
        return new Transaction("n", List.of(new Compare.Held(id)), List.of(), List.of());
    }

    private Result send(Client client, Command command) {
        Request request = Disclosure.forLog(machine.state(), client.request(command));
        Result result = machine.send(request);
        return Disclosure.answer(machine.state(), request, result);
    }
}
