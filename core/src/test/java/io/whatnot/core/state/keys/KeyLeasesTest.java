package io.whatnot.core.state.keys;

import static io.whatnot.core.state.Answers.done;
import static io.whatnot.core.state.Answers.refused;
import static io.whatnot.core.state.keys.KeyClient.at;
import static io.whatnot.core.state.keys.KeyClient.keyed;
import static io.whatnot.core.state.keys.KeyClient.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation.Get;
import io.whatnot.core.model.KeyQuery;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.KeyResult.Problem;
import io.whatnot.core.model.Request;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.State;
import io.whatnot.core.state.image.ImageReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Key leases, also through a loss of memory. */
class KeyLeasesTest {
    private final Machine machine = new Machine().found(FeatureLevel.TWELFTH);
    private final KeyClient client = new KeyClient(machine, "");

    @BeforeEach
    void createTheNamespace() {
        ok(client.create());
    }

    @Test
    void aLeaseEndsAfterItsLastKeepAliveAndDeletesItsKeysInOneRevision() {
        long lease = client.lease(10);
        ok(client.grant(-1, 10));
        List.of("c", "a", "b").forEach(key -> ok(client.putUnder(lease, key)));
        ok(client.put("b", "stays"));
        machine.pass(9_999);
        ok(client.keepAlive(lease));
        machine.pass(9_999);
        assertThat(machine.revision()).as("after the end of the empty lease").isEqualTo(5);

        machine.pass(1);

        assertThat(client.keys()).containsExactly("b=stays");
        assertThat(client.space().history().from(6))
                .toIterable()
                .extracting(change -> change.revision() + " " + change.key())
                .containsExactly("6 a", "6 c");
        assertThat(keyed(client.keepAlive(lease))).isEqualTo(new KeyResult.Alive(lease, 0));
    }

    @Test
    void theLongestTtlDoesNotOverflow() {
        long lease = client.lease(KeyCommand.TTL_SECONDS_MAX);
        machine.pass(1_000);
        assertThat(keyed(client.ask(new KeyQuery.Lease(lease, false))))
                .extracting("leftMillis")
                .isEqualTo((KeyCommand.TTL_SECONDS_MAX - 1) * 1_000);
    }

    @Test
    void chosenIdsDoNotRepeatAfterADropARestoreOrALossOfMemory() throws IOException {
        List<Long> ids = new ArrayList<>(List.of(client.lease(2), client.lease(2)));
        done(machine.open("operator", 1_000).dropNamespace());
        machine.fallBackTo(ImageReader.read(new ByteArrayInputStream(KeyModelTest.image(machine.state()))));
        ok(client.create());
        ids.add(client.lease(2));
        machine.forget().found(FeatureLevel.TWELFTH).reform(7, 0);
        machine.pass(1);
        ok(client.create());
        ids.add(client.lease(2));

        assertThat(ids).doesNotHaveDuplicates().allMatch(id -> id > 0);
    }

    @Test
    void anIdThatAClientHasTakenIsNotChosen() {
        State before = machine.state();
        long first = client.lease(2);
        machine.fallBackTo(before);
        ok(client.grant(first, 2));
        assertThat(client.lease(2)).isNotEqualTo(first);
    }

    @Test
    void aNewEpochEndsAllLeasesAndTheHistory() {
        long lease = client.lease(3_600);
        ok(client.putUnder(lease, "lock"));
        ok(client.put("data", "1"));
        long before = machine.revision();

        machine.reform(7, 0);

        assertThat(keyed(client.keepAlive(lease))).isEqualTo(new KeyResult.Alive(lease, 0));
        refused(ErrorCode.RECOVERING, client.put("lock", "mine"));
        refused(ErrorCode.RECOVERING, client.grant(0, 2));
        refused(ErrorCode.RECOVERING, client.read(Get.of(KeyRange.ALL)));
        machine.pass(machine.state().recoveringUntilMillis());
        assertThat(keyed(client.keepAlive(lease))).isEqualTo(new KeyResult.Alive(lease, 0));
        assertThat(client.keys()).containsExactly("data=1");
        assertThat(keyed(client.read(at(before, KeyRange.ALL)))).isEqualTo(Problem.COMPACTED);
        assertThat(machine.state().nextDeadlineMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void anEpochThatAnOperatorRaisesEndsOnlyTheHistory() {
        long lease = client.lease(10);
        ok(client.putUnder(lease, "lock"));
        done(machine.open("operator").send(new AdminCommand.RaiseEpoch(7)));

        assertThat(keyed(client.keepAlive(lease))).isEqualTo(new KeyResult.Alive(lease, 10));
        assertThat(client.keys()).containsExactly("lock=leased");
        assertThat(keyed(client.read(at(2, KeyRange.ALL)))).isEqualTo(Problem.COMPACTED);
    }

    @Test
    void aRecoveryWaitsForALeaseButOnlyAboutAMinute() {
        client.lease(30);
        assertThat(settledMillis()).isEqualTo(32_768);
        long hour = client.lease(3_600);
        assertThat(machine.state().longestTtlMillis()).isEqualTo(65_536);
        assertThat(settledMillis()).isEqualTo(65_536);
        ok(client.revoke(hour));
        assertThat(settledMillis()).isEqualTo(32_768);
    }

    private long settledMillis() {
        done(machine.send(new Request(0, 0, 0, List.of(), "", new ClusterCommand.SettleTtl(machine.revision()))));
        return machine.state().longestTtlMillis();
    }
}
