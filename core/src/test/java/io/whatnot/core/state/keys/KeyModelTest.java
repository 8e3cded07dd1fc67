package io.whatnot.core.state.keys;

import static io.whatnot.core.state.Answers.done;
import static io.whatnot.core.state.keys.KeyClient.keyed;
import static io.whatnot.core.state.keys.KeyClient.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyQuery;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.Client;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.State;
import io.whatnot.core.state.image.ImageReader;
import io.whatnot.core.state.image.ImageWriter;
import io.whatnot.core.testing.Seeds;
import io.whatnot.core.testing.Steps;
import io.whatnot.core.testing.TestSize;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Compares a key namespace with {@link ReferenceKeys}, through restores from images, epochs and drops. */
class KeyModelTest {
    private static final int ENTRIES = 300;

    @Test
    void theStateMachineAnswersLikeTheModel(TestInfo test) {
        Seeds.of(test).run(TestSize.of(3, 500), (seed, steps) -> {
            Run run = new Run(seed, steps);
            for (int i = 0; i < ENTRIES; i++) {
                run.step();
            }
        });
    }

    private static final class Run {
        private final Machine machine = new Machine().found(FeatureLevel.NEWEST);
        private final KeyClient client = new KeyClient(machine, "");
        private final SplittableRandom random;
        private final KeyWorkload workload;
        private final Steps steps;
        private ReferenceKeys model;
        /** A state that was published earlier, and its image at that time. */
        private State earlier;

        private byte[] earlierImage;

        Run(long seed, Steps steps) throws IOException {
            this.random = new SplittableRandom(seed);
            this.workload = new KeyWorkload(random, machine::revision);
            this.steps = steps;
            ok(client.create());
            model = new ReferenceKeys(1, 0);
            earlier = machine.state();
            earlierImage = image(earlier);
        }

        void step() throws IOException {
            int choice = random.nextInt(200);
            if (choice < 8) {
                restore();
            } else if (choice < 11) {
                administer();
            } else if (choice == 11) {
                loseMemory();
            } else {
                applyEntry();
            }
            compareHistory();
            compareKeys();
        }

        private void applyEntry() {
            List<KeyCommand> commands =
                    Stream.generate(workload::command).limit(random.nextInt(6)).toList();
            long now = machine.now() + random.nextInt(1_000);
            Applied applied =
                    machine.apply(now, commands.stream().map(KeyClient::request).toArray(Request[]::new));
            model.passTo(now);
            for (int i = 0; i < commands.size(); i++) {
                steps.add(commands.get(i));
                KeyResult expected = model.execute(commands.get(i));
                assertThat(applied.results().get(i)).isEqualTo(new Result.Keyed(model.revision, expected));
            }
            assertThat(machine.revision()).isEqualTo(model.revision);
        }

        private void restore() throws IOException {
            steps.add("restore");
            assertThat(image(earlier)).as("a published state").isEqualTo(earlierImage);
            earlier = machine.state();
            earlierImage = image(earlier);
            State restored = ImageReader.read(new ByteArrayInputStream(earlierImage));
            assertThat(image(restored)).isEqualTo(earlierImage);
            assertThat(restored.bytes()).isEqualTo(earlier.bytes());
            assertThat(restored.nextDeadlineMillis()).isEqualTo(earlier.nextDeadlineMillis());
            machine.fallBackTo(random.nextBoolean() ? restored : earlier);
        }

        /** Other commands take revisions too. */
        private void administer() {
            Client operator = machine.open("operator", 1_000);
            int choice = random.nextInt(8);
            steps.add("administer " + choice);
            if (choice == 0) {
                done(operator.dropNamespace());
                ok(client.create());
                model = new ReferenceKeys(machine.revision(), machine.now());
            } else if (choice == 1) {
                done(operator.send(new AdminCommand.RaiseEpoch(machine.state().epoch() + 1)));
                model.oldestRevision = Revision.startOf(machine.state().epoch());
            } else {
                done(operator.set("keyHistoryBytesMax", 1 << (10 + random.nextInt(12))));
            }
            done(operator.close());
            model.revision = machine.revision();
        }

        private void loseMemory() {
            steps.add("epoch");
            long epoch = machine.state().epoch() + 1;
            done(machine.reform(epoch, 0));
            model.beginEpoch(Revision.startOf(epoch));
            machine.pass(machine.state().recoveringUntilMillis() - machine.now());
            model.passTo(machine.now());
            model.revision++; // the end of the recovery
        }

        /** The model does not count bytes. It follows the bound of the history, if the bound explains what was dropped. */
        private void compareHistory() {
            KeyHistory history = client.space().history();
            long bytesMax = machine.state().settings().keyHistoryBytesMax();
            if (history.oldestRevision() != model.oldestRevision) {
                assertThat(history.oldestRevision()).isBetween(model.oldestRevision, history.lastRevision());
                assertThat(bytesFrom(history.oldestRevision() - 1)).isGreaterThan(bytesMax);
                model.oldestRevision = history.oldestRevision();
            }
            assertThat(history.bytes()).isEqualTo(bytesFrom(model.oldestRevision));
            if (history.bytes() > bytesMax) {
                assertThat(history.from(0).next().revision()).isEqualTo(history.lastRevision());
            }
            long from = Math.max(model.oldestRevision, model.revision + 1 - random.nextInt(200));
            assertThat(list(history.from(from))).isEqualTo(changesFrom(from).toList());
        }

        private Stream<KeyChange> changesFrom(long revision) {
            return model.changes.stream().filter(change -> change.revision() >= revision);
        }

        private long bytesFrom(long revision) {
            return changesFrom(revision).mapToLong(KeyHistory::bytes).sum();
        }

        private void compareKeys() {
            assertThat(list(client.space().records(KeyRange.ALL)))
                    .isEqualTo(List.copyOf(model.keys().values()));
            assertThat(keyed(client.ask(new KeyQuery.Leases())))
                    .isEqualTo(new KeyResult.Leases(model.leases.entrySet().stream()
                            .sorted(Comparator.comparingLong(
                                    lease -> lease.getValue().deadlineMillis()))
                            .map(Map.Entry::getKey)
                            .toList()));
            model.leases.forEach((id, lease) -> assertThat(keyed(client.ask(new KeyQuery.Lease(id, true))))
                    .isEqualTo(new KeyResult.Lease(
                            id, lease.ttlSeconds(), lease.deadlineMillis() - machine.now(), model.keysOf(id))));
            for (int i = 0; i < 2; i++) {
                KeyOperation read = workload.read();
                steps.add(read);
                assertThat(client.read(read)).isEqualTo(new Result.Keyed(model.revision, model.execute(read)));
            }
        }
    }

    private static <T> List<T> list(Iterator<T> items) {
        List<T> list = new ArrayList<>();
        items.forEachRemaining(list::add);
        return list;
    }

    static byte[] image(State state) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ImageWriter.write(state, out);
        return out.toByteArray();
    }
}
