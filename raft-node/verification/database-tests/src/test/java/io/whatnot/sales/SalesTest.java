package io.whatnot.sales;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Two instances run random {@link Program}s on the same few products, and no sale is lost or doubled. Every second instance uses
 * virtual threads. scripts/checks/sales starts the database.
 */
final class SalesTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int PROGRAMS = Integer.getInteger("programs", 200);

    private final JdbcTemplate database =
            new JdbcTemplate(new DriverManagerDataSource(Instance.DATABASE, "shop", "test"));
    private final String cluster = "sales" + System.nanoTime();
    private final List<Instance> all = new ArrayList<>();
    private boolean isGuarded;

    @BeforeEach
    void fillTheShelves() {
        database.execute("drop table if exists product, sale");
        database.execute("create table product (id int primary key, stock int not null, shown int not null, token bigint not null)");
        database.execute("create table sale (id bigint primary key, product int not null)");
        for (int product = 0; product < Program.PRODUCTS; product++) {
            database.update("insert into product values (?, 0, 0, 0)", product);
        }
    }

    @AfterEach
    void stopInstances() {
        all.forEach(Instance::close);
    }

    private Instance start() throws IOException {
        boolean hasVirtualThreads = all.size() % 2 == 1;
        Instance instance = new Instance(hasVirtualThreads, cluster, (1_000 * SEED + all.size()) * 1_000_000, isGuarded);
        all.add(instance);
        return instance;
    }

    @Test
    void noSaleIsLostAndNoCorrectProgramIsRefused() throws Exception {
        List<Instance> running = List.of(start(), start());
        awaitPrograms(running, 1);
        awaitPrograms(running, PROGRAMS);
        for (Instance instance : running) {
            instance.finish();
        }

        checkTheBooks();
        for (Instance instance : all) {
            for (Instance.Outcome outcome : instance.outcomes()) {
                Program program = new Program(outcome.seed(), isGuarded);
                // A timeout or an interrupt can surface in any layer.
                if (!program.isCareless && program.loss == null) {
                    assertThat(isExplained(outcome, program)).as(outcome + " of " + program).isTrue();
                }
            }
        }
        List<String> failures = all.getFirst().outcomes().stream().map(outcome -> outcome.kind() + outcome.message()).toList();
        if (Program.WITHOUT.isEmpty()) {
            assertThat(String.join("\n", failures)).contains("READ_COMMITTED", "stale entity", "LEASE_LOST");
        }
    }

    private static boolean isExplained(Instance.Outcome outcome, Program program) {
        return outcome.hasEnded()
                || outcome.kind().equals("DeadlockException")
                || (program.mayBeStale && outcome.message().contains("stale entity"))
                || (program.locksAfterASnapshot(!Instance.DATABASE.contains("postgresql"))
                        && outcome.message().contains("READ_COMMITTED"))
                || (outcome.kind().equals("UnexpectedRollbackException") && program.mayBeStale); // it has caught that
    }

    /** A pause can come between the last check of a lease and the commit, so these programs also use the guard. */
    @Test
    @Tag("faults")
    void noSaleIsLostWhileInstancesArePausedAndKilled() throws Exception {
        isGuarded = true;
        List<Instance> running = new ArrayList<>(List.of(start(), start()));
        for (int round = 0; round < Integer.getInteger("rounds", 1); round++) {
            for (int i = 0; i < 2; i++) {
                awaitPrograms(running, 100);
                running.get(i).signal("STOP");
                Thread.sleep(List.of(15_000, 3_000, 45_000).get((2 * round + i) % 3)); // a session, and the fence
                running.get(i).signal("CONT");
            }
            awaitPrograms(running, 100);
            running.remove(0).close();
            running.add(start());
        }
        awaitPrograms(running, 100);
        for (Instance instance : running) {
            instance.finish();
        }

        checkTheBooks();
    }

    private static void awaitPrograms(List<Instance> instances, int count) throws IOException {
        for (Instance instance : instances) {
            instance.awaitMorePrograms(count);
        }
    }

    private void checkTheBooks() throws IOException {
        assertThat(database.queryForList(
                        "select stock + shown + (select count(*) from sale where product = p.id) from product p order by id",
                        Long.class))
                .as("the sales of each product that its stock lacks, with -Dseed=" + SEED)
                .containsOnly(0L);

        Set<Long> rows = new HashSet<>(database.queryForList("select id from sale", Long.class));
        Map<String, Integer> kinds = new TreeMap<>();
        for (Instance instance : all) {
            Set<Form> forms = EnumSet.noneOf(Form.class);
            for (Instance.Outcome outcome : instance.outcomes()) {
                Program program = new Program(outcome.seed(), isGuarded);
                List<Long> planned = program.sold.stream().map(Program.Sold::id).toList();
                List<Long> stored = Program.ids(outcome.seed()).filter(rows::contains).boxed().toList();
                if (program.loss != null && stored.contains(program.loss.sale()) && outcome.kind().equals("LeaseLostException")) {
                    assertThat(outcome.message()).as("after the commit of " + program).contains("COMMITTED");
                }
                if (outcome.hasEnded() && program.loss == null) {
                    assertThat(stored).as("the sales of " + program).isEqualTo(planned);
                    program.sold.forEach(sale -> forms.add(sale.form()));
                } else {
                    assertThat(stored).as("the sales of " + program).isSubsetOf(planned);
                }
                kinds.merge(outcome.kind(), 1, Integer::sum);
            }
            assertThat(forms).containsAll(Form.usable(isGuarded));
        }
        System.out.println(rows.size() + " sales; programs by their outcome: " + kinds);
    }
}
