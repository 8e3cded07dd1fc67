package io.whatnot.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.AccessMemory;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.ReplicatedLog.StoredUsers;
import io.whatnot.core.engine.base.UserList;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.User;
import io.whatnot.core.state.Client;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.State;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.image.ImageReader;
import io.whatnot.core.state.image.ImageWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which users a leader installs after a loss of memory. */
final class NewestUsersTest {
    private static final long EPOCH = 5;

    private final ScriptedLog log = new ScriptedLog();
    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final Memory memory = new Memory();
    private final Engine engine = new Engine(
            new Engine.Options("test", "here", 500),
            log,
            scheduler,
            Runnable::run,
            Runnable::run,
            new AdministrationRightsTest.NoPeers());

    @Test
    void theListWithTheHighestRevisionWinsAlsoAcrossEpochsAndWhateverTheClocksSay() {
        memory.list = list(900, 3, "root", "alice");
        log.users = List.of(of("b", list(Revision.startOf(2) + 1, 1, "root", "bob")), of("c", list(950, 2, "root")));

        lead(emptyAfterALoss(), EPOCH);

        assertThat(users()).containsExactly("bob", "root");
        assertThat(Objects.requireNonNull(memory.list).revision()).isGreaterThan(Revision.startOf(EPOCH));
    }

    @Test
    void aLeaderWithoutAListTakesAnothersRatherThanItsSettings() {
        log.users = List.of(of("b", list(7, 1, "root")), StoredUsers.of("c", ByteString.EMPTY, 0));

        lead(emptyAfterALoss(), EPOCH);

        assertThat(users()).containsExactly("root");
    }

    @Test
    void clocksDecideForListsThatAnOlderVersionHasWritten() {
        memory.list = list(900, 1, "root", "alice");
        log.users = List.of(of("b", list(0, 2, "root")), of("c", list(0, 0, "root", "zoe")));

        lead(emptyAfterALoss(), EPOCH);

        assertThat(users()).containsExactly("root");
    }

    @Test
    void votersThatCannotTellAreNotWaitedFor() {
        log.users = List.of(
                StoredUsers.unknown("b", "too old", false), StoredUsers.of("c", ByteString.copyFromUtf8("junk"), 9));

        lead(emptyAfterALoss(), EPOCH);

        assertThat(users()).containsExactly("first");
    }

    @Test
    void aSilentVoterIsWaitedForButNotForEver() {
        memory.list = list(1, 1, "root", "alice", "bob");
        StoredUsers silent = StoredUsers.unknown("c", "no answer", true);
        log.users = List.of(StoredUsers.unknown("b", "no answer", true), silent);
        lead(emptyAfterALoss(), EPOCH);
        log.users = List.of(of("b", list(2, 1, "root", "bob")), silent);
        pass(1_000);
        assertThat(engine.state().access().isOn()).isFalse();

        log.users = List.of(StoredUsers.unknown("b", "no answer", true), silent);
        pass(5_000);

        assertThat(users()).containsExactly("bob", "root");
    }

    @Test
    void aStateThatSurvivedWithOldUsersGetsTheNewestAlsoFromALaterLeaderAndFromAnImage() throws IOException {
        Machine machine = new Machine().found(FeatureLevel.NEWEST).controlAccess("root");
        Client root = machine.openAs("root");
        root.allow("worker", "/", Right.LOCK);
        root.grant("alice", "worker");
        machine.openAs("alice").lock(Target.element("/a"));
        Access before = machine.state().access();
        log.users = List.of(of("b", list(machine.revision() + 1, 1, "root")));
        machine.reform(EPOCH, 1_000);
        State doubted = throughAnImage(machine.state());
        AccessGate gate = new AccessGate();
        gate.require(memory);
        assertThat(gate.isClosed(doubted)).isTrue();

        lead(doubted, EPOCH + 1);

        State after = engine.state();
        assertThat(users()).containsExactly("root");
        assertThat(after.access().role("worker")).isNull();
        assertThat(after.locks().leaseCount()).isZero();
        assertThat(after.sessions().count()).isOne();
        assertThat(gate.isClosed(after)).isFalse();
        assertThat(after.access().tokenKey()).isEqualTo(before.tokenKey());
        assertThat(after.access().account("root")).extracting("since").isEqualTo(1L);
    }

    @Test
    void aStateThatSurvivedAtLevelTwelveTakesANewerListWithoutWhatNeedsThirteen() {
        Machine machine = new Machine().found(FeatureLevel.TWELFTH).controlAccess("root", "alice");
        Role wide = new Role(
                Role.ADMINISTRATOR,
                List.of(Permission.allowStartingWith("n", "/a", Right.READ), Permission.EVERYTHING));
        log.users = List.of(of(
                "b",
                new UserList(
                        machine.revision() + 9,
                        1,
                        List.of(wide),
                        list(0, 0, "root").users())));
        machine.reform(EPOCH, 1_000);

        lead(machine.state(), EPOCH);

        assertThat(users()).containsExactly("root");
        assertThat(engine.state().access().role(Role.ADMINISTRATOR))
                .isEqualTo(new Role(Role.ADMINISTRATOR, List.of(Permission.EVERYTHING)));
    }

    @Test
    void aStateThatSurvivedWithTheNewestUsersKeepsThem() {
        Machine machine = new Machine().found(FeatureLevel.NEWEST).controlAccess("root", "alice");
        log.users = List.of(of("b", list(machine.revision(), 9, "root", "alice")));
        machine.openAs("root").send(new AccessCommand.RemoveUser("alice"));
        machine.reform(EPOCH, 1_000);

        lead(machine.state(), EPOCH);

        assertThat(users()).containsExactly("root");
        assertThat(engine.state().access().isInDoubt()).isFalse();
    }

    @Test
    void belowLevel12AStateThatSurvivedKeepsItsUsersAsOnOlderNodes() {
        Machine machine = new Machine().found(FeatureLevel.STRICTER_ACCESS).controlAccess("root", "alice");
        log.users = List.of(of("b", list(Revision.startOf(EPOCH) + 1, 1, "root")));
        machine.reform(EPOCH, 1_000);
        machine.controlAccess("mallory");

        lead(machine.state(), EPOCH);

        assertThat(users()).containsExactly("alice", "root");
        assertThat(engine.state().access().revision()).isZero();
    }

    @Test
    void aRemovalIsAnsweredWhenItIsOnDisk() {
        Machine machine = new Machine().found(FeatureLevel.NEWEST).controlAccess("root");
        AccessGate gate = new AccessGate();
        gate.require(memory);
        List<Answer> answers = new ArrayList<>();
        Answer done = new Answer(new Result.Done(new Revision(1)), 0, false);

        gate.durably(new AccessCommand.RemoveUser("alice"), machine::state, answers::add)
                .answer(done);

        assertThat(answers).isEmpty();
        assertThat(memory.list).isNotNull();
        memory.waiting.forEach(Runnable::run);
        assertThat(answers).containsExactly(done);
    }

    private static State emptyAfterALoss() {
        Machine machine = new Machine().found(FeatureLevel.NEWEST);
        machine.reform(EPOCH, 1_000);
        return machine.state();
    }

    private static State throughAnImage(State state) throws IOException {
        ByteArrayOutputStream image = new ByteArrayOutputStream();
        ImageWriter.write(state, image);
        return ImageReader.read(new ByteArrayInputStream(image.toByteArray()));
    }

    private void lead(State state, long term) {
        engine.controlAccess(memory);
        engine.start();
        engine.restored(1, state);
        engine.leading(term, null);
        log.commitAll();
    }

    private void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 100) {
            scheduler.pass(100);
            log.commitAll();
        }
    }

    private List<String> users() {
        return UserList.of(engine.state().access(), 0, 0).users().stream()
                .map(User::name)
                .toList();
    }

    private static StoredUsers of(String node, UserList list) {
        return StoredUsers.of(node, list.encode(), list.writtenMillis());
    }

    private static UserList list(long revision, long writtenMillis, String... users) {
        return new UserList(
                revision,
                writtenMillis,
                List.of(new Role(Role.ADMINISTRATOR, List.of(Permission.EVERYTHING))),
                Stream.of(users)
                        .map(name -> new User(name, List.of(Role.ADMINISTRATOR), null))
                        .toList());
    }

    private static final class Memory implements AccessMemory {
        final List<Runnable> waiting = new ArrayList<>();

        @Nullable
        UserList list;

        @Override
        public @Nullable UserList remembered() {
            return list;
        }

        @Override
        public UserList first() {
            return list(0, 0, "first");
        }

        @Override
        public void changed(Access access, long revision) {
            list = UserList.of(access, revision, 0);
        }

        @Override
        public void afterWriting(Runnable action) {
            waiting.add(action);
        }
    }
}
