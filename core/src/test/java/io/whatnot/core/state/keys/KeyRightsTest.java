package io.whatnot.core.state.keys;

import static io.whatnot.core.state.Answers.done;
import static io.whatnot.core.state.Answers.refused;
import static io.whatnot.core.state.keys.KeyClient.all;
import static io.whatnot.core.state.keys.KeyClient.ok;
import static io.whatnot.core.state.keys.KeyClient.one;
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
import io.whatnot.core.model.KeyOperation.Get;
import io.whatnot.core.model.KeyOperation.Put;
import io.whatnot.core.model.KeyQuery;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.Client;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.rules.KeyRights;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rights that key commands and key queries need. */
class KeyRightsTest {
    private final Machine machine = new Machine().found(FeatureLevel.TWELFTH).controlAccess("root", "ann", "nobody");
    private final Client operator = machine.openAs("root");
    private final KeyClient root = new KeyClient(machine, "root");
    private final KeyClient ann = new KeyClient(machine, "ann");

    @BeforeEach
    void giveAnnHerPaths() {
        ok(root.create());
        done(operator.allow("app", "/app", Right.READ, Right.WRITE, Right.DELETE));
        done(operator.allow("app", "/inbox", Right.WRITE));
        done(operator.grant("ann", "app"));
    }

    private static String denied(Result result) {
        return refused(ErrorCode.PERMISSION_DENIED, result).message();
    }

    @Test
    void aUserWithoutARightInTheNamespaceMayDoNothing() {
        refused(ErrorCode.UNAUTHENTICATED, new KeyClient(machine, "").grant(0, 10));
        for (KeyClient stranger : List.of(new KeyClient(machine, "nobody"), new KeyClient(machine, "unknown"))) {
            denied(stranger.write(all()));
            denied(stranger.grant(0, 10));
            denied(stranger.keepAlive(1));
            denied(stranger.revoke(1));
            denied(stranger.compact(1));
            denied(stranger.read(all()));
            denied(stranger.ask(new KeyQuery.Lease(1, false)));
            denied(stranger.ask(new KeyQuery.Leases()));
        }
    }

    @Test
    void aRangeNeedsTheRightOnTheWholeSubtreeThatContainsIt() {
        ok(ann.read(Get.of(prefix("/app/"))));
        ok(ann.delete(prefix("/app/")));
        assertThat(denied(ann.read(Get.of(prefix("/app"))))).contains("at / and everything below it");

        done(operator.deny("app", "/app/secret", Right.READ));

        denied(ann.read(Get.of(prefix("/app/"))));
        ok(ann.read(Get.of(one("/app"))));
        assertThat(KeyRights.allows(machine.state().access(), "ann", Right.READ, "n", prefix("/app/")))
                .isFalse();
        assertThat(KeyRights.allows(machine.state().access(), "ann", Right.READ, "n", prefix("/app/open/")))
                .isTrue();
    }

    @Test
    void conditionsPreviousKeysAndTheListThatDoesNotRunNeedRightsToo() {
        KeyComparison holds = KeyComparison.of(Key.of("/app/a"), Field.VERSION, Relation.EQUAL, 0);
        KeyComparison hidden = KeyComparison.of(Key.of("/inbox/a"), Field.VERSION, Relation.EQUAL, 0);
        ok(ann.put("/inbox/a", "1"));

        denied(ann.write(when(holds, putting("/app/a", "1"), all(putting("/other", "1")))));
        denied(ann.write(when(hidden, all(), all())));
        denied(ann.write(new Put(Key.of("/inbox/a"), Value.NONE, 0, false, false, true)));
        denied(ann.delete(one("/inbox/a")));
        denied(ann.compact(1));
        ok(root.compact(1));
    }

    @Test
    void makingAPermanentKeyExpireNeedsTheRightToDeleteIt() {
        long lease = ann.lease(10);
        ok(root.put("/inbox/permanent", "1"));
        denied(ann.putUnder(lease, "/inbox/permanent"));
        ok(ann.putUnder(lease, "/inbox/new"));
        ok(ann.putUnder(lease, "/app/new"));
        ok(ann.keepAlive(lease));
        denied(ann.revoke(lease));
    }

    @Test
    void aLeaseNeedsTheRightsForItsKeysAndTheRefusalHidesThem() {
        long lease = root.lease(10);
        ok(root.putUnder(lease, "/app/a"));
        ok(root.putUnder(lease, "/secret"));

        assertThat(List.of(
                        denied(ann.revoke(lease)),
                        denied(ann.keepAlive(lease)),
                        denied(ann.putUnder(lease, "/app/b")),
                        denied(ann.ask(new KeyQuery.Lease(lease, true)))))
                .noneMatch(text -> text.contains("secret"));
        ok(ann.ask(new KeyQuery.Lease(lease, false)));

        ok(root.delete(one("/secret")));
        ok(ann.revoke(lease));
    }
}
