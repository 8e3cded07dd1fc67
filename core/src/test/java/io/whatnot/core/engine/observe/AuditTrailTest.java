package io.whatnot.core.engine.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.ManualExecutor;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.TokenKey;
import io.whatnot.core.model.User;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.Client;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.map.Edit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What can't be written down in time takes a bounded amount of memory, and the gap shows. */
class AuditTrailTest {
    private static final AuditRecord LOGIN =
            new AuditRecord(new Actor("", 0, "ann", ""), 0, "Login", "from 10.0.0.1", AuditRecord.DONE, "");
    private static final Result DONE = new Result.Done(new Revision(1));

    private final ManualExecutor executor = new ManualExecutor();
    private final List<AuditRecord> records = new ArrayList<>();
    private final AuditTrail trail = new AuditTrail(executor, records::addAll);

    @Test
    void whatIsMoreThanMayWaitIsLeftOutAndCountedWhereItIsMissing() {
        AuditRecord large = new AuditRecord(LOGIN.actor(), 1, "Put", "x".repeat(50_000), AuditRecord.DONE, "");
        for (int i = 0; i < 1_000; i++) {
            trail.tell(large);
        }
        int queued = executor.pending();
        assertThat(queued * 50_000).isBetween(1, AuditTrail.BYTES_MAX);
        executor.runAll();
        trail.tell(large);
        executor.runAll();

        assertThat(records).hasSize(queued + 2);
        assertLeftOut(1_000 - queued);
    }

    @Test
    void everyTextThatAClientChoosesIsCut() {
        String huge = "x".repeat(100_000);
        trail.tell(new AuditRecord(new Actor(huge, 1, huge, ""), 0, "Login", huge, "UNAUTHENTICATED", huge));
        apply(0, LOGIN.actor(), new Result.Refused(ErrorCode.PERMISSION_DENIED, huge));

        assertThat(records)
                .hasSize(2)
                .allSatisfy(record -> assertThat(record.toString().length()).isLessThan(2_000));
    }

    @Test
    void aChangeOfKeysNamesItsUserAndKeyButNoValueAndAKeepAliveIsLeftOut() {
        NamespaceStateMachine machine = new NamespaceStateMachine();
        machine.apply(entry(
                new KeyCommand.Create("etcd"),
                new ClusterCommand.BeginAccess(
                        List.of(new Role(Role.ADMINISTRATOR, List.of(Permission.EVERYTHING))),
                        List.of(new User("ann", List.of(Role.ADMINISTRATOR), null)),
                        TokenKey.random())));
        Entry entry = entry(
                new KeyCommand.Write("etcd", "ann", KeyOperation.Put.of(Key.of("/a"), Value.of("secret"), 9)),
                new KeyCommand.KeepAlive("etcd", "ann", 9));

        trail.applied(entry, machine.apply(entry), machine.state().access());
        executor.runAll();

        assertThat(records).singleElement().satisfies(record -> {
            assertThat(record.action()).isEqualTo("KeyWrite");
            assertThat(record.outcome()).isEqualTo("NO_SUCH_LEASE");
            assertThat(record.details()).contains("/a").doesNotContain("secret");
            assertThat(record.actor().user()).isEqualTo("ann");
        });
    }

    @Test
    void deniedCommandsBeyondTheQuotaOfAMinuteAreOnlyCounted() {
        Actor ann = new Actor("", 1, "ann", "worker");
        Result denied = new Result.Refused(ErrorCode.PERMISSION_DENIED, "no");
        for (int i = 0; i < AuditQuota.RECORDS_A_MINUTE + 7; i++) {
            apply(0, ann, denied);
        }
        assertThat(records).hasSize(AuditQuota.RECORDS_A_MINUTE);

        assertThat(apply(0, ann, DONE)).isTrue();
        assertThat(apply(60_000, ann, denied)).isTrue();
        assertLeftOut(7);
    }

    @Test
    void aUserWithoutRolesCannotFloodTheLogWithSessions() {
        for (int i = 0; i < AuditQuota.RECORDS_A_MINUTE + 7; i++) {
            apply(0, new Actor("", 1, "eve", ""), DONE);
        }

        assertThat(records).hasSize(AuditQuota.RECORDS_A_MINUTE);
    }

    @Test
    void aQueuedRequestIsNotCalledDoneAndTheEndOfItsWaitGetsARecord() {
        Machine machine = new Machine().found(FeatureLevel.NEWEST).controlAccess("root");
        Client holder = machine.openAs("root");
        Client job = machine.openAs("root");
        holder.lock(Target.element("/a"));
        Request release = holder.request(new LeaseCommand.Release(holder.last().sequence()));

        audit(machine, job.request(job.locking(0, Client.WAIT, Target.element("/a"))));
        machine.pass(20_000);
        audit(machine, release);

        assertThat(records)
                .extracting(record -> record.action() + " " + record.outcome() + " " + record.message())
                .containsExactly(
                        "Acquire QUEUED request " + job.last() + " waits in position 1",
                        "Release DONE ",
                        "Wait GRANTED after 20 s");
        assertThat(records.get(2).actor().session()).isEqualTo(job.session());
        assertThat(records.get(2).details()).isEqualTo("request " + job.last() + " for [/a] in n");
    }

    private void audit(Machine machine, Request request) {
        Applied applied = machine.apply(machine.now(), request);
        trail.applied(
                new Entry(machine.now(), List.of(request)),
                applied,
                machine.state().access());
        executor.runAll();
    }

    private boolean apply(long timeMillis, Actor actor, Result result) {
        Access access = new Access(new Edit());
        access.putUser(new User("ann", List.of("worker"), null), 1);
        access.putUser(new User("eve", List.of(), null), 1);
        Entry entry = new Entry(timeMillis, List.of(new Request(1, 1, 1, List.of(), "", new SessionCommand.Close())));
        Applied applied = new Applied(
                timeMillis,
                1,
                List.of(result),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(new Applied.Sender(actor, 1)),
                List.of(),
                List.of(),
                List.of(),
                List.of());
        boolean isWhole = trail.applied(entry, applied, access);
        executor.runAll();
        return isWhole;
    }

    private static Entry entry(Command... commands) {
        return new Entry(
                1,
                Stream.of(commands)
                        .map(command -> new Request(0, 0, 0, List.of(), "", command))
                        .toList(),
                FeatureLevel.NEWEST);
    }

    private void assertLeftOut(int count) {
        assertThat(records)
                .filteredOn(record -> record.action().equals("LeftOut"))
                .singleElement()
                .satisfies(record -> assertThat(record.details()).startsWith(count + " records are missing here"));
    }
}
