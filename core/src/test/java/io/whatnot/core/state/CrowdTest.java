package io.whatnot.core.state;

import static io.whatnot.core.model.Target.element;
import static io.whatnot.core.model.Target.prefix;
import static io.whatnot.core.state.Answers.granted;
import static io.whatnot.core.state.Answers.queued;
import static io.whatnot.core.state.Answers.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.image.ImageReader;
import io.whatnot.core.state.image.ImageWriter;
import io.whatnot.core.state.lock.CycleSearch;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** More work than one entry does, and larger graphs than a command searches. */
class CrowdTest {
    private static final int MANY = 6_000;
    private static final int MORE_THAN_A_SEARCH = 600;

    private final Machine machine = new Machine().found(FeatureLevel.NEWEST).crowded();
    private final Client ann = machine.open("ann");
    private final Client bob = machine.open("bob");
    private final Client crowd = machine.open("crowd");

    private static <T> List<T> times(int count, IntFunction<T> each) {
        return IntStream.range(0, count).mapToObj(each).toList();
    }

    /** Ticks until no work is left, and returns all pushes. A replica that starts from an image each time must do the same. */
    private List<Applied.Push> finish() throws IOException {
        List<Applied.Push> pushes = new ArrayList<>(machine.last().pushes());
        assertThat(machine.state().nextDeadlineMillis()).as("work is left").isLessThanOrEqualTo(machine.now());
        while (machine.state().nextDeadlineMillis() <= machine.now()) {
            NamespaceStateMachine replica = new NamespaceStateMachine();
            replica.restore(ImageReader.read(new ByteArrayInputStream(image(machine.state()))));
            Applied applied = machine.apply(machine.now());
            assertThat(replica.apply(new Entry(machine.now(), List.of())).events())
                    .isEqualTo(applied.events());
            assertThat(Arrays.equals(image(replica.state()), image(machine.state())))
                    .as("same images")
                    .isTrue();
            pushes.addAll(applied.pushes());
        }
        return pushes;
    }

    private static byte[] image(State state) throws IOException {
        ByteArrayOutputStream image = new ByteArrayOutputStream();
        ImageWriter.write(state, image);
        return image.toByteArray();
    }

    private void resolve(List<? extends Command> found) {
        assertThat(found).isNotEmpty();
        found.forEach(this::resolve);
    }

    private void resolve(Command found) {
        machine.send(new Request(0, 0, 0, List.of(), "", found));
    }

    private List<? extends Command> search() {
        return CycleSearch.search(machine.state().locks());
    }

    // ---- work that goes on in the next entries

    @Test
    void manyReadersAreGrantedInOrderAndALaterWriterDoesNotSlipIn() throws IOException {
        LeaseId held = granted(ann.lock(element("/a"))).id();
        List<LeaseId> readers = times(
                MANY, i -> queued(crowd.as("").lock(element("/a").shared())).id());

        List<LeaseId> order = new ArrayList<>();
        machine.observe(applied -> applied.pushes().forEach(push -> order.add(push.id())));
        ann.release(held);
        LeaseId writer = queued(bob.lock(element("/a"))).id();
        finish();

        assertThat(order).isEqualTo(readers);
        assertThat(bob.waitsWith(writer)).isTrue();
    }

    @Test
    void aBystandersHandOverDoesNotWaitForTheBacklog() {
        LeaseId other = granted(ann.lock(element("/other"))).id();
        LeaseId next = queued(bob.lock(element("/other"))).id();
        LeaseId held = granted(ann.lock(prefix("/a"))).id();
        times(MANY, i -> queued(crowd.as("").lock(element("/a/" + i))));

        machine.together(
                ann.request(new LeaseCommand.Release(held.sequence())),
                ann.request(new LeaseCommand.Release(other.sequence())));

        assertThat(machine.state().locks().backlog().isEmpty()).isFalse();
        assertThat(bob.holds(next)).isTrue();
    }

    @Test
    void aRequestWhoseTurnHasComeDoesNotTimeOutInTheBacklog() throws IOException {
        LeaseId held = granted(ann.lock(prefix("/a"))).id();
        times(MANY, i -> queued(crowd.as("").lock(element("/a/" + i))));
        LeaseId last = queued(bob.lockWithin(100, element("/a/last"))).id();

        ann.release(held);
        machine.pass(100);
        finish();

        assertThat(bob.holds(last)).isTrue();
    }

    @Test
    void claimsAreGrantedOverSeveralEntriesToo() throws IOException {
        ann.createPool("/pool", MANY);
        LeaseId all = granted(ann.claim("/pool", MANY)).id();
        List<LeaseId> claims =
                times(MANY, i -> queued(crowd.as("").claim("/pool", 1)).id());

        ann.release(all);

        assertThat(finish()).extracting(Applied.Push::id).isEqualTo(claims);
    }

    @Test
    void theEndOfARecoveryGrantsOverSeveralEntries() throws IOException {
        LeaseId held = granted(ann.lock(prefix("/a"))).id();
        List<LeaseId> waiting =
                times(MANY, i -> queued(crowd.as("").lock(element("/a/" + i))).id());
        machine.reform(2, 1_000);
        crowd.reclaim(2, List.of(), waiting.stream().map(LeaseId::sequence).toList(), false);
        ann.release(held);

        ann.send(new AdminCommand.EndRecovery());
        machine.pass(1);
        finish();

        assertThat(waiting).allMatch(crowd::holds);
    }

    @Test
    void manySessionsEndOverSeveralEntriesWhileAHeartbeatPasses() throws IOException {
        List<Client> dying = times(100, i -> machine.open("dying", 1_000));
        dying.forEach(client -> times(100, i -> granted(client.lock(element("/" + client.session() + "/" + i)))));

        machine.pass(1_000);
        assertThat(ann.heartbeat()).isInstanceOf(Result.Alive.class);
        assertThat(machine.state().sessions().count()).isStrictlyBetween(3, 103);
        finish();

        assertThat(machine.state().sessions().count()).isEqualTo(3);
        assertThat(machine.state().locks().leaseCount()).isZero();
    }

    @Test
    void oneRefusedTransactionRecallsAllCachedLeases() throws IOException {
        ann.register("/a");
        List<LeaseId> cached =
                times(MANY, i -> granted(crowd.cache(element("/a/" + i))).id());

        refused(
                ErrorCode.LOCKED,
                ann.transact(new Transaction.Operation.Change(new ElementCommand.Delete(
                        "n", AbsolutePath.parse("/a"), true, ElementCommand.Condition.NONE, 0))));

        assertThat(finish()).extracting(Applied.Push::id).containsExactlyInAnyOrderElementsOf(cached);
    }

    @Test
    void ephemeralElementsLeaveRoomForLocksAndEndAfterTheirSession() throws IOException {
        times(13_000, i -> Answers.written(crowd.putEphemeral("/kept/" + (100_000 + i), "v")));
        granted(crowd.lock(element("/a")));

        crowd.close();
        assertThat(machine.last().events()).hasSize(1 + 10_000);
        ann.putEphemeral("/kept/112999", "taken over");
        finish();

        assertThat(machine.state().elements().countBelow("n", AbsolutePath.parse("/kept")))
                .isEqualTo(1);
        assertThat(ann.read("/kept/112999")).isEqualTo("taken over");
    }

    @Test
    void aCrowdedNamespaceIsNotDroppedAtOnce() {
        granted(ann.lock(prefix("/")));
        times(5_001, i -> queued(crowd.as("").lock(element("/a/" + i))));
        List<LeaseId> more =
                times(5_000, i -> queued(bob.as("").lock(element("/b/" + i))).id());

        assertThat(refused(ErrorCode.TOO_MANY_WAITERS, ann.dropNamespace()).message())
                .contains("whatnot admin drop");
        refused(ErrorCode.RESOURCE_EXHAUSTED, ann.dropByForce());
        bob.cancel(more.get(0));
        Answers.done(ann.dropByForce());
    }

    // ---- overtaking

    private void jobsAndBackup() {
        times(MORE_THAN_A_SEARCH, i -> granted(crowd.as("job" + i).lock(element("/data/" + i))));
        queued(ann.lock(prefix("/data")));
    }

    @Test
    void aJobPassesTheBackupAndAllWhoWaitBehindIt() {
        jobsAndBackup();
        times(MORE_THAN_A_SEARCH, i -> queued(bob.as("").lock(element("/data/index"))));

        LeaseId first =
                granted(crowd.as("job7").tryLock(element("/data/index"))).id();
        LeaseId second = queued(crowd.as("job8").lock(element("/data/index"))).id();
        crowd.release(first);

        assertThat(crowd.holds(second)).isTrue();
    }

    @Test
    void aWorkerDoesNotPassTheBackupJustBecauseOthersWaitForIt() {
        jobsAndBackup();
        granted(bob.lock(element("/tasks")));
        times(MORE_THAN_A_SEARCH, i -> queued(crowd.as("").lock(element("/tasks"))));

        queued(bob.lock(element("/data/out")));

        assertThat(search()).isEmpty();
    }

    @Test
    void workersForWhichTheBackupWaitsThroughJobsPassAfterOneSearch() {
        jobsAndBackup();
        times(100, i -> granted(crowd.as("worker" + i).lock(element("/tasks/" + i))));
        List<LeaseId> workers = times(
                100,
                i -> queued(crowd.as("worker" + i).lock(element("/data/out"))).id());
        times(100, i -> queued(crowd.as("job" + i).lock(element("/tasks/" + i))));
        assertThat(workers).noneMatch(crowd::holds);

        resolve(search());

        for (LeaseId worker : workers) {
            assertThat(workers.stream().filter(crowd::holds)).containsExactly(worker);
            crowd.release(worker);
        }
    }

    /** The backup waits for the jobs, job i for worker i, and each worker is queued behind the backup. */
    private final class Workers {
        final List<LeaseId> tasks;
        final List<LeaseId> workers;
        final List<LeaseId> jobs;

        Workers() {
            jobsAndBackup();
            tasks = times(
                    100,
                    i -> granted(crowd.as("worker" + i).lock(element("/tasks/" + i)))
                            .id());
            workers = times(
                    100,
                    i -> queued(crowd.as("worker" + i).lock(element("/data/out/" + i)))
                            .id());
            jobs = times(
                    100,
                    i -> queued(crowd.as("job" + i).lock(element("/tasks/" + i)))
                            .id());
        }

        List<LeaseId> waiting() {
            return workers.stream().filter(crowd::waitsWith).toList();
        }
    }

    @ParameterizedTest(name = "the tasks are released: {0}")
    @ValueSource(booleans = {true, false})
    void nobodyOvertakesBecauseOfWaitsThatHaveEndedSinceTheSearch(boolean releases) {
        Workers crowded = new Workers();
        List<? extends Command> found = search();
        if (releases) {
            crowded.tasks.forEach(crowd::release);
        } else {
            crowded.jobs.stream().filter(crowd::waitsWith).forEach(crowd::cancel);
        }
        List<LeaseId> behindTheBackup = crowded.waiting();

        resolve(found);

        assertThat(crowded.waiting()).isNotEmpty().isEqualTo(behindTheBackup);
        assertThat(search()).isEmpty();
    }

    @Test
    void otherLocksAndQueuesDoNotOutdateASearch() {
        LeaseId other = granted(bob.as("first").lock(element("/other"))).id();
        queued(bob.as("second").lock(element("/other")));
        Workers crowded = new Workers();
        List<? extends Command> found = search();
        bob.release(other);
        crowd.release(new LeaseId(crowd.session(), 300)); // a job that waits for no worker

        resolve(found);

        assertThat(crowded.workers).allMatch(crowd::holds);
    }

    @Test
    void aRefusalDoesNotSearchAllOwnLocksForAHolder() {
        times(1_001, i -> granted(ann.as("owner").lock(element("/a/" + i))));
        granted(bob.lock(element("/a/z")));

        Result.Refused refused = refused(ErrorCode.LOCK_TIMEOUT, ann.as("owner").tryLock(prefix("/a")));

        assertThat(((Result.Detail.Blocked) refused.detail()).blockers()).isEmpty();
    }

    @Test
    void anOwnersClaimsBelowAPrefixDoNotHideTheLocksOfOthers() {
        ann.createPool("/a", 100, true, false);
        times(30, i -> granted(ann.claim("/a/claim" + i, 1)));
        times(20, i -> granted(ann.lock(element("/a/own" + i))));
        LeaseId other = granted(bob.lock(element("/a/other"))).id();

        LeaseId all = queued(ann.lock(prefix("/a"))).id();
        bob.release(other);

        assertThat(ann.holds(all)).isTrue();
    }

    // ---- deadlocks

    /** Returns the request that closes a ring of owners. */
    private LeaseId ring(int size) {
        times(size, i -> granted(crowd.as("o" + i).lock(element("/" + i))));
        return times(
                        size,
                        i -> queued(crowd.as("o" + i).lock(element("/" + (i + 1) % size)))
                                .id())
                .get(size - 1);
    }

    @Test
    void theLeaderBreaksALongDeadlockAtItsYoungestRequest() {
        LeaseId youngest = ring(1_500);

        resolve(search());

        assertThat(machine.last().pushes()).singleElement().satisfies(push -> {
            assertThat(push.id()).isEqualTo(youngest);
            assertThat(refused(ErrorCode.DEADLOCK, push.result()).message()).contains("1500 owners");
        });
        assertThat(search()).isEmpty();
    }

    @Test
    void aDeadlockThatHasEndedSinceTheSearchFailsNobody() {
        LeaseId youngest = ring(MORE_THAN_A_SEARCH);
        List<? extends Command> found = search();
        crowd.release(new LeaseId(crowd.session(), 300));

        resolve(found);

        assertThat(crowd.waitsWith(youngest)).isTrue();
    }

    @Test
    void aLongDeadlockStaysWhileDetectionIsOff() {
        ann.createNamespace();
        ann.deadlockBreak(false);
        ring(MORE_THAN_A_SEARCH);
        assertThat(search()).isEmpty();

        ann.deadlockBreak(true);
        assertThat(search()).isNotEmpty();
    }

    @Test
    void oneSearchEndsTheDeadlocksOfManyReadersThatUpgrade() {
        times(
                MORE_THAN_A_SEARCH,
                i -> granted(crowd.as("o" + i).lock(element("/a").shared())));
        List<LeaseId> upgrades = times(
                MORE_THAN_A_SEARCH,
                i -> queued(crowd.as("o" + i).lock(element("/a"))).id());

        assertThat(search()).hasSize(2); // a command names 1,000 requests, and each of these cycles has two
        resolve(search());

        assertThat(upgrades.stream().filter(crowd::waitsWith)).containsExactly(upgrades.get(0));
    }
}
