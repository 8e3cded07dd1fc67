package io.whatnot.core.state.keys;

import static io.whatnot.core.model.Target.element;
import static io.whatnot.core.state.Answers.done;
import static io.whatnot.core.state.Answers.granted;
import static io.whatnot.core.state.Answers.refused;
import static io.whatnot.core.state.Answers.written;
import static io.whatnot.core.state.keys.KeyClient.at;
import static io.whatnot.core.state.keys.KeyClient.keyed;
import static io.whatnot.core.state.keys.KeyClient.ok;
import static io.whatnot.core.state.keys.KeyClient.one;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyOperation.Get;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.KeyResult.Problem;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.state.Client;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.image.ImageReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a key namespace begins and ends, and its image. */
class KeyNamespacesTest {
    private final Machine machine = new Machine().found(FeatureLevel.TWELFTH);
    private final KeyClient client = new KeyClient(machine, "");
    private final Client ann = machine.open("ann");

    @Test
    void belowLevel12ThereAreNeitherKeysNorTheirSetting() {
        Machine old = new Machine().found(FeatureLevel.STRICTER_ACCESS);
        refused(ErrorCode.UNSUPPORTED, new KeyClient(old, "").create());
        assertThat(refused(ErrorCode.INVALID_ARGUMENT, old.open("ann").set("keyHistoryBytesMax", 1 << 20))
                        .message())
                .endsWith("sessionInFlightMax");
    }

    @Test
    void theSettingIsListedOnlyWithAKeyNamespaceOrOnceItIsChanged() {
        assertThat(settings()).doesNotContain("keyHistoryBytesMax");
        ok(client.create());
        assertThat(settings()).contains("keyHistoryBytesMax");
        done(ann.dropNamespace());
        done(ann.set("keyHistoryBytesMax", 1 << 20));
        assertThat(settings()).contains("keyHistoryBytesMax");
    }

    private List<String> settings() {
        return ((Result.Settings) machine.ask(new Query.Settings()))
                .settings().stream().map(Result.SettingView::name).toList();
    }

    @Test
    void creatingItAgainChangesNothing() {
        refused(ErrorCode.NO_SUCH_NAMESPACE, client.put("a", "1"));
        ok(client.create());
        ok(client.put("a", "1"));
        long revision = machine.revision();

        assertThat(client.create()).isEqualTo(new Result.Keyed(revision, new KeyResult.Done()));
        assertThat(client.keys()).containsExactly("a=1");
    }

    @Test
    void aNamespaceWithElementsIsRefusedWithTheWayOut() {
        written(ann.put("/a", "1"));
        for (Result result : List.of(client.create(), client.put("a", "1"), client.read(Get.of(one("a"))))) {
            assertThat(refused(ErrorCode.UNSUPPORTED, result).message()).contains("etcd.namespace", "drop");
        }
    }

    @Test
    void aNamespaceThatALockHasCreatedBecomesOneAndKeepsTheLock() {
        granted(ann.lock(element("/a")));
        ok(client.create());
        refused(ErrorCode.LOCKED, client.put("/a", "1"));
    }

    @Test
    void afterADropEarlierRevisionsAreCompactedAndLeasesAreGone() {
        long bytes = machine.state().bytes();
        ok(client.create());
        long lease = client.lease(2);
        ok(client.putUnder(lease, "a"));
        long before = machine.revision();

        done(ann.dropNamespace());

        assertThat(machine.state().bytes()).as("only an answer more").isLessThan(bytes + 300);
        refused(ErrorCode.NO_SUCH_NAMESPACE, client.keepAlive(lease));
        ok(client.create());
        ok(client.grant(lease, 10));
        machine.pass(5_000);
        assertThat(keyed(client.keepAlive(lease))).isEqualTo(new KeyResult.Alive(lease, 10));
        assertThat(client.keys()).isEmpty();
        assertThat(keyed(client.read(at(before, KeyRange.ALL)))).isEqualTo(Problem.COMPACTED);
    }

    @Test
    void afterARestoreTheMapAndTheHistoryShareTheirRecords() throws IOException {
        ok(client.create());
        ok(client.put("a", "1"));
        ok(client.put("a", "2"));

        machine.fallBackTo(ImageReader.read(new ByteArrayInputStream(KeyModelTest.image(machine.state()))));

        Iterator<KeyChange> changes = client.space().history().from(0);
        KeyChange first = changes.next();
        KeyChange second = changes.next();
        assertThat(second.before()).isSameAs(first.after());
        assertThat(second.after()).isSameAs(client.space().get(Key.of("a")));
        assertThat(second.key()).isSameAs(first.key());
    }
}
