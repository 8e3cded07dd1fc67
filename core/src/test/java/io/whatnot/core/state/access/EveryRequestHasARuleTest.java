package io.whatnot.core.state.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.ScriptedLog;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.leader.MemoryLimit;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.protocol.Generated;
import io.whatnot.core.state.Machine;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A new command or query fails here until it has its rules in {@code AccessRules} or {@code Viewer}, and in {@code
 * MemoryLimit}, and until the lists below say what they are.
 */
class EveryRequestHasARuleTest {
    /** Each command: whether a user without roles is denied it, and whether a cluster without memory refuses it. */
    private static final String COMMANDS = """
            AccessCommand.AddPermission denied
            AccessCommand.GrantRole denied
            AccessCommand.RemovePermission denied
            AccessCommand.RemoveRole denied
            AccessCommand.RemoveUser denied
            AccessCommand.RevokeRole denied
            AccessCommand.SetPassword denied
            AdminCommand.ChangeMembers denied
            AdminCommand.ChangeSettings denied
            AdminCommand.DropNamespace denied
            AdminCommand.EndRecovery denied
            AdminCommand.EndSession denied
            AdminCommand.RaiseEpoch denied
            AdminCommand.RaiseLevel denied
            AdminCommand.Revoke denied
            AdminCommand.SwitchDeadlockBreak denied
            ElementCommand.Delete denied
            ElementCommand.Put denied adds
            ElementCommand.PutKey denied adds
            ElementCommand.Register denied adds
            ElementCommand.RegisterUnique denied adds
            KeyCommand.Compact denied
            KeyCommand.Create adds
            KeyCommand.Grant denied adds
            KeyCommand.KeepAlive denied
            KeyCommand.Revoke denied
            KeyCommand.Write denied adds
            LeaseCommand.Acquire denied adds
            LeaseCommand.Adopt
            LeaseCommand.Cancel
            LeaseCommand.Release
            LeaseCommand.Renew
            NamespaceCommand.Create denied adds
            NamespaceCommand.CreateForKeys denied adds
            NamespaceCommand.Drop denied
            PoolCommand.Create denied adds
            PoolCommand.Remove denied
            PoolCommand.Resize denied
            PruneCommand.RemovePolicy denied
            PruneCommand.SetPolicy denied
            PruneCommand.Touch denied
            SessionCommand.Close
            SessionCommand.Heartbeat
            SessionCommand.Open denied adds
            SessionCommand.Reclaim
            Transaction denied adds
            """;

    /** Each query: whether a user without roles is denied it. */
    private static final String QUERIES = """
            Query.Closest
            Query.Explain denied
            Query.Get denied
            Query.KeysWithoutPath denied
            Query.List denied
            Query.Locks denied
            Query.Namespaces
            Query.Pool denied
            Query.Pools denied
            Query.PrunePolicies denied
            Query.Roles denied
            Query.SessionTrace denied
            Query.Sessions
            Query.Settings
            Query.Users denied
            Query.Waits denied
            Query.WhoAmI
            """;

    private static final int EXAMPLES = 10;

    private final Generated generated = new Generated(1);

    @Test
    void everyCommandOfClientsHasARightAndIsKnownToAddDataOrNot() {
        ScriptedLog full = new ScriptedLog();
        full.memory = new ReplicatedLog.Memory(1L << 30, 0, 99);
        MemoryLimit limit = new MemoryLimit("here", full, List.of());

        Stream<String> found = kinds(Command.class)
                .filter(kind -> !ClusterCommand.class.isAssignableFrom(kind)) // no node accepts them from a client
                .map(kind -> name(kind)
                        + ifAny(kind, " denied", command -> {
                            Machine machine = cluster();
                            return isDenied(machine.send(ofNobody(machine, command)));
                        })
                        + ifAny(kind, " adds", command -> {
                            Machine machine = cluster();
                            return limit.refuse(ofNobody(machine, command), machine.state()) != null;
                        }));

        assertThat(found).containsExactlyInAnyOrderElementsOf(COMMANDS.lines().toList());
    }

    @Test
    void everyQueryHasARight() {
        Machine machine = cluster();

        Stream<String> found = kinds(Query.class)
                .map(kind -> name(kind) + ifAny(kind, " denied", query -> isDenied(machine.askAs("nobody", query))));

        assertThat(found).containsExactlyInAnyOrderElementsOf(QUERIES.lines().toList());
    }

    private static Machine cluster() {
        return new Machine().found(FeatureLevel.NEWEST).controlAccess("root", "nobody");
    }

    private static Request ofNobody(Machine machine, Command command) {
        if (command instanceof KeyCommand key) { // it names its own user, who has no role either
            machine.send(new Request(0, 0, 0, List.of(), "", new KeyCommand.Create(key.namespace())));
        }
        long session = command.needsSession() ? machine.openAs("nobody").session() : 0;
        boolean numbered = command.needsSession() && !(command instanceof SessionCommand.Heartbeat);
        return new Request(session, numbered ? 1_000_000 : 0, 0, List.of(), "", command);
    }

    private static boolean isDenied(Result result) {
        if (!(result instanceof Result.Refused refused)) {
            return false;
        }
        assertThat(refused.code()).as(refused.message()).isNotEqualTo(ErrorCode.INTERNAL);
        return refused.code() == ErrorCode.PERMISSION_DENIED;
    }

    private <T> String ifAny(Class<? extends T> kind, String word, Predicate<T> test) {
        return Stream.<T>generate(() -> generated.one(kind)).limit(EXAMPLES).anyMatch(test) ? word : "";
    }

    private static <T> Stream<Class<? extends T>> kinds(Class<? extends T> family) {
        return family.isSealed()
                ? Stream.of(family.getPermittedSubclasses()).flatMap(each -> kinds(each.asSubclass(family)))
                : Stream.of(family);
    }

    private static String name(Class<?> kind) {
        return kind.getName().substring(kind.getPackageName().length() + 1).replace('$', '.');
    }
}
