package io.whatnot.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.PasswordHash;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.TokenKey;
import io.whatnot.core.model.User;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.map.Edit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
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
        RememberedUsers.in(folder, false, List.of("ada"), null, Runnable::run).changed(access);

        RememberedUsers restarted =
                RememberedUsers.in(folder, false, List.of("ada"), folder.resolve("deleted"), Runnable::run);

        assertThat(restarted.beginning().users()).containsExactly(ada);
    }
}
