package io.whatnot.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Users' dashboards and alerts depend on the names of the command classes, although the classes are internal. */
final class CommandNamesTest {
    /** For each command: its label in metrics and traces, and its action in audit records. */
    private static final String NAMES = """
            access_add_permission AddPermission
            access_grant_role GrantRole
            access_remove_permission RemovePermission
            access_remove_role RemoveRole
            access_remove_user RemoveUser
            access_revoke_role RevokeRole
            access_set_password SetPassword
            admin_change_members ChangeMembers
            admin_change_settings ChangeSettings
            admin_drop_namespace DropNamespace
            admin_end_recovery EndRecovery
            admin_end_session EndSession
            admin_raise_level RaiseLevel
            admin_raise_epoch RaiseEpoch
            admin_revoke Revoke
            admin_switch_deadlock_break SwitchDeadlockBreak
            cluster_begin_access BeginAccess
            cluster_epoch Epoch
            cluster_identify Identify
            cluster_rejoined Rejoined
            cluster_resolve_waits ResolveWaits
            cluster_settle_ttl SettleTtl
            cluster_complete_recovery CompleteRecovery
            element_delete Delete
            element_put Put
            element_put_key PutKey
            element_register Register
            element_register_unique RegisterUnique
            key_compact Compact
            key_create Create
            key_grant Grant
            key_keep_alive KeepAlive
            key_revoke Revoke
            key_write Write
            lease_acquire Acquire
            lease_adopt Adopt
            lease_cancel Cancel
            lease_release Release
            lease_renew Renew
            namespace_create Create
            namespace_create_for_keys CreateForKeys
            namespace_drop Drop
            pool_create Create
            pool_remove Remove
            pool_resize Resize
            prune_remove_policy RemovePolicy
            prune_set_policy SetPolicy
            prune_touch Touch
            session_close Close
            session_heartbeat Heartbeat
            session_open Open
            session_reclaim Reclaim
            transaction Transaction
            """;

    @Test
    void everyCommandKeepsItsNames() {
        assertThat(namesOf(Command.class))
                .as("add a line for each new command, and change none")
                .containsExactlyInAnyOrderElementsOf(NAMES.lines().toList());
    }

    private static Stream<String> namesOf(Class<? extends Command> kind) {
        return kind.isSealed()
                ? Arrays.stream(kind.getPermittedSubclasses()).flatMap(each -> namesOf(each.asSubclass(Command.class)))
                : Stream.of(Command.nameOf(kind) + " " + kind.getSimpleName());
    }
}
