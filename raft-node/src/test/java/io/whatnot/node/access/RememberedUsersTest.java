package io.whatnot.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.base.UserList;
import io.whatnot.core.model.PasswordHash;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.TokenKey;
import io.whatnot.core.model.User;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.map.Edit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RememberedUsersTest {
    @Test
    void aRestartDoesNotNeedTheFileWithTheFirstPassword(@TempDir Path folder) throws IOException {
        User ada = new User("ada", List.of(), PasswordHash.dummy());
        Access access = new Access(new Edit());
        access.begin(TokenKey.random());
        access.putRole(new Role(Role.ADMINISTRATOR, List.of(Permission.EVERYTHING)));
        access.putUser(ada, 1);
        RememberedUsers.in(folder, List.of("ada"), null, Runnable::run).changed(access, 1);

        RememberedUsers restarted =
                RememberedUsers.in(folder, List.of("ada"), folder.resolve("deleted"), Runnable::run);

        assertThat(restarted.first().users()).containsExactly(ada);
    }

    @Test
    void aNodeThatPassesThroughOldStatesKeepsItsNewerList(@TempDir Path folder) throws IOException {
        start(folder).changed(accessOf("ada"), 20);

        start(folder).changed(accessOf("ada", "removed"), 10);

        assertThat(remembered(folder).revision()).isEqualTo(20);
        assertThat(remembered(folder).users()).extracting(User::name).containsExactly("ada");
    }

    @Test
    void theListOfAnotherClusterGivesWayToTheFirstOfTheNewOne(@TempDir Path folder) throws IOException {
        start(folder).changed(accessOf("ada", "removed"), Revision.startOf(9));

        RememberedUsers.forgetRevision(folder);
        assertThat(remembered(folder).users()).hasSize(2);
        start(folder).changed(accessOf("ada"), 1);

        assertThat(remembered(folder).users()).extracting(User::name).containsExactly("ada");
    }

    @Test
    void theFileOfTheLatestReleaseOpensAndHasNoRevision(@TempDir Path folder) throws IOException {
        assertThat(start(folder).remembered()).isNull();
        Files.copy(
                Path.of("verification/system-tests/src/test/resources/releases/0aa40749/recorded/memory/users"),
                folder.resolve("users"));
        Files.setLastModifiedTime(folder.resolve("users"), FileTime.fromMillis(7_000));

        UserList list = remembered(folder);

        assertThat(list.users()).hasSizeGreaterThan(1);
        assertThat(list.revision()).isZero();
        assertThat(list.writtenMillis()).isEqualTo(7_000);
    }

    private static RememberedUsers start(Path folder) throws IOException {
        return RememberedUsers.in(folder, List.of("ada"), null, Runnable::run);
    }

    private static UserList remembered(Path folder) throws IOException {
        return Objects.requireNonNull(start(folder).remembered());
    }

    private static Access accessOf(String... users) {
        Access access = new Access(new Edit());
        access.begin(TokenKey.random());
        access.putRole(new Role(Role.ADMINISTRATOR, List.of(Permission.EVERYTHING)));
        for (String user : users) {
            access.putUser(new User(user, List.of(Role.ADMINISTRATOR), null), 1);
        }
        return access;
    }

    @Test
    @Tag("slow")
    void theFirstPasswordIsReadAsTheCommandReadsIt(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("password"), "\uFEFFfirst password \r\n");

        User ada = RememberedUsers.in(folder, List.of("ada"), file, Runnable::run)
                .first()
                .users()
                .get(0);

        assertThat(ada.password()).matches(hash -> hash != null && hash.matches("first password".toCharArray()));
    }
}
