package io.whatnot.core.state.keys;

import static io.whatnot.core.state.Answers.done;
import static io.whatnot.core.state.Answers.refused;
import static io.whatnot.core.state.keys.KeyClient.ok;
import static io.whatnot.core.state.keys.KeyClient.one;
import static io.whatnot.core.state.keys.KeyClient.prefix;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyOperation.Get;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.state.Client;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.access.Rights;
import io.whatnot.core.state.image.ImageReader;
import io.whatnot.core.state.image.ImageWriter;
import io.whatnot.core.state.rules.KeyRights;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Permissions for all paths that start with a text. */
final class BeginningRightsTest {
    private static final Permission ROUTES =
            Permission.allowStartingWith("n", "/~/proxy", Right.READ, Right.WRITE, Right.DELETE);

    private final Machine machine = new Machine().found(FeatureLevel.TWELFTH).controlAccess("root", "ann");
    private final Client operator = machine.openAs("root");
    private final KeyClient ann = new KeyClient(machine, "ann");

    private void giveAnn(Permission permission) {
        done(operator.raiseLevel(FeatureLevel.THIRTEENTH));
        ok(new KeyClient(machine, "root").create());
        done(operator.send(new AccessCommand.AddPermission("routes", permission)));
        done(operator.grant("ann", "routes"));
    }

    private static void denied(Result result) {
        refused(ErrorCode.PERMISSION_DENIED, result);
    }

    private boolean annMayRead(KeyRange range) {
        return KeyRights.allows(machine.state().access(), "ann", Right.READ, "n", range);
    }

    @Test
    void aPrefixWithoutAClosingSlashIsAllowedAndNothingBesideIt() {
        giveAnn(ROUTES);

        ok(ann.put("proxy/a", "1"));
        ok(ann.put("proxy-2", "1"));
        ok(ann.read(Get.of(prefix("proxy"))));
        ok(ann.read(Get.of(prefix("proxy-"))));
        ok(ann.delete(prefix("proxy")));

        denied(ann.read(Get.of(prefix("prox"))));
        denied(ann.read(Get.of(one("prox"))));
        denied(ann.read(Get.of(prefix("/proxy"))));
        denied(ann.read(Get.of(new KeyRange(Key.of("proxy"), Key.FIRST))));
        denied(ann.put("proxz", "1"));
    }

    @Test
    void aDenialAmongTheNamesWinsAndClosesTheirWholeRange() {
        giveAnn(ROUTES);
        done(operator.deny("routes", "/~/proxy", Right.READ));

        denied(ann.read(Get.of(one("proxy"))));
        denied(ann.read(Get.of(prefix("proxy"))));
        ok(ann.read(Get.of(prefix("proxy2/"))));
        Rights rights = machine.state().access().rights("ann");
        assertThat(rights.reaches(Right.READ, "n", AbsolutePath.ROOT)).isTrue();
        assertThat(rights.reaches(Right.READ, "n", AbsolutePath.parse("/~/proxy")))
                .isFalse();
    }

    @Test
    void noAllowedRangeHasAKeyThatIsNotAllowed() {
        giveAnn(Permission.allowStartingWith("n", "/a", Right.READ));
        for (String path : List.of("/~/a/a", "/~/b", "/~", "/b/ab")) {
            done(operator.send(
                    new AccessCommand.AddPermission("routes", Permission.allowStartingWith("n", path, Right.READ))));
        }
        done(operator.deny("routes", "/~", Right.READ));
        done(operator.deny("routes", "/~/ba/b", Right.READ));
        List<Key> keys = shortKeys();
        List<Key> hidden =
                keys.stream().filter(key -> !annMayRead(KeyRange.of(key))).toList();
        int allowed = 0;
        for (Key from : keys) {
            for (Key until : keys) {
                KeyRange range = new KeyRange(from, until);
                if (!range.isEmpty() && annMayRead(range)) {
                    allowed++;
                    assertThat(hidden.stream().filter(range::contains))
                            .as("%s", range)
                            .isEmpty();
                }
            }
        }
        assertThat(allowed).isGreaterThan(100);
    }

    private static List<Key> shortKeys() {
        List<String> texts = new ArrayList<>(List.of(""));
        for (int i = 0; texts.get(i).length() < 4; i++) {
            for (String next : List.of("/", "0", "a", "b")) {
                texts.add(texts.get(i) + next);
            }
        }
        return texts.stream().skip(1).map(Key::of).toList();
    }

    @Test
    void itNeedsLevelThirteenAndSurvivesAnImage() throws IOException {
        refused(ErrorCode.UNSUPPORTED, operator.send(new AccessCommand.AddPermission("routes", ROUTES)));
        giveAnn(ROUTES);

        ByteArrayOutputStream image = new ByteArrayOutputStream();
        ImageWriter.write(machine.state(), image);

        assertThat(requireNonNull(ImageReader.read(new ByteArrayInputStream(image.toByteArray()))
                                .access()
                                .role("routes"))
                        .permissions())
                .containsExactly(ROUTES);
    }

    @Test
    void whatCouldMisleadIsRefusedWithTheWayOut() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Permission(false, Set.of(Right.READ), "n", AbsolutePath.parse("/a"), true))
                .withMessageContaining("deny each path by its whole name");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Permission.allowStartingWith("n", "/", Right.READ))
                .withMessageContaining("allow / itself");
        for (String path : List.of("/a/%", "/a%2", "/a*")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Permission.allowStartingWith("n", path, Right.READ))
                    .withMessageContaining("end the path before that character");
        }
    }
}
