package io.whatnot.core.state.keys;

import static io.whatnot.core.state.Answers.granted;
import static io.whatnot.core.state.Answers.refused;
import static io.whatnot.core.state.keys.KeyClient.all;
import static io.whatnot.core.state.keys.KeyClient.ok;
import static io.whatnot.core.state.keys.KeyClient.prefix;
import static io.whatnot.core.state.keys.KeyClient.putting;
import static io.whatnot.core.state.keys.KeyClient.when;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyComparison.Field;
import io.whatnot.core.model.KeyComparison.Relation;
import io.whatnot.core.model.KeyOperation.Delete;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.Client;
import io.whatnot.core.state.Machine;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Locks protect keys at their paths. */
class KeyLocksTest {
    private final Machine machine = new Machine().found(FeatureLevel.TWELFTH);
    private final KeyClient client = new KeyClient(machine, "");

    @BeforeEach
    void createTheNamespace() {
        ok(client.create());
    }

    @Test
    void aPrefixLockStopsEveryChangeBelowItAndNamesItsHolder() {
        ok(client.put("/shop/a", "1"));
        Client operator = machine.open("operator");
        LeaseId lock = granted(operator.lock(Target.prefix("/shop"))).id();

        assertThat(refused(ErrorCode.LOCKED, client.put("/shop/b", "1")).message())
                .contains("/shop/b is locked", "operator");
        refused(ErrorCode.LOCKED, client.write(all(putting("/free", "1"), new Delete(prefix("/s"), false))));
        refused(ErrorCode.LOCKED, client.put("/shop/" + "long".repeat(1_000), "1"));
        assertThat(client.keys()).containsExactly("/shop/a=1");

        operator.release(lock);
        ok(client.put("/shop/b", "1"));
    }

    @Test
    void onlyKeysThatWouldChangeCount() {
        ok(client.put("/shopping", "1"));
        granted(machine.open("operator").lock(Target.prefix("/shop")));
        KeyComparison exists = KeyComparison.of(Key.of("/shop/a"), Field.VERSION, Relation.GREATER, 0);

        ok(client.delete(KeyRange.ALL));
        ok(client.write(when(exists, putting("/shop/a", "2"), putting("shop/a", "1"))));

        assertThat(client.keys()).containsExactly("shop/a=1");
    }

    @Test
    void oneRefusalRecallsTheCachedLeasesOfAllKeysThatWouldChange() {
        ok(client.put("/shop/a", "1"));
        ok(client.put("/shop/b", "1"));
        Client reader = machine.open("reader");
        List<LeaseId> inTheWay = Stream.of("/shop/a", "/shop/b", "/new")
                .map(path ->
                        granted(reader.cache(Target.element(path).shared())).id())
                .toList();
        granted(reader.cache(Target.element("/shop/missing").shared()));

        refused(ErrorCode.LOCKED, client.write(all(new Delete(prefix("/shop"), false), putting("/new", "1"))));

        assertThat(machine.last().pushes()).extracting(Applied.Push::id).isEqualTo(inTheWay);
        assertThat(client.keys()).containsExactly("/shop/a=1", "/shop/b=1");
    }

    @Test
    void theEndOfALeaseIgnoresLocks() {
        long revoked = client.lease(10);
        ok(client.putUnder(revoked, "/a"));
        ok(client.putUnder(client.lease(10), "/b"));
        granted(machine.open("operator").lock(Target.prefix("/")));

        ok(client.revoke(revoked));
        machine.pass(10_000);

        assertThat(client.keys()).isEmpty();
    }
}
