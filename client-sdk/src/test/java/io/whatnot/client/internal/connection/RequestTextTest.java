package io.whatnot.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.ReadableMessagesTest;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.PruneCommand;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Value;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RequestTextTest {
    private static final AbsolutePath A = AbsolutePath.parse("/a");
    private static final ElementCommand.Condition ANY = new ElementCommand.Condition(false, 0, 0, false);

    private static final List<Command> COMMANDS = List.of(
            new ElementCommand.Register("shop", A, 0),
            new ElementCommand.RegisterUnique("shop", A, Value.NONE, 0),
            new ElementCommand.Put("shop", A, Value.of("secret text"), 0, false, ANY, 0),
            new ElementCommand.PutKey("shop", Key.of("/a"), Value.of("secret text")),
            new ElementCommand.Delete("shop", A, true, ANY, 0),
            new Transaction("shop", List.of(), List.of(new Transaction.Operation.Get(A)), List.of()),
            new SessionCommand.Open(new Secret(1, 2), 10_000, "ann"),
            new SessionCommand.Reclaim(new Secret(1, 2), 3, 4, 10_000, "ann", 1, List.of(), List.of(), false),
            new SessionCommand.Heartbeat(),
            new SessionCommand.Close(),
            new LeaseCommand.Acquire("shop", List.of(Target.prefix("/a"), Target.element("/b")), 0, 0, ""),
            new LeaseCommand.Renew(5, 0),
            new LeaseCommand.Adopt(5),
            new LeaseCommand.Release(5),
            new LeaseCommand.Cancel(5),
            new NamespaceCommand.Create("shop"),
            new NamespaceCommand.CreateForKeys("keys"),
            new NamespaceCommand.Drop("shop"),
            new PoolCommand.Create("shop", A, 3, false, false, 0),
            new PoolCommand.Resize("shop", A, 3, 0),
            new PoolCommand.Remove("shop", A, 0),
            new PruneCommand.SetPolicy("shop", A, 0, false, 0),
            new PruneCommand.RemovePolicy("shop", A, 0),
            new PruneCommand.Touch("shop", A),
            new AdminCommand.Revoke(new LeaseId(1, 3)),
            new AdminCommand.EndSession(1),
            new AdminCommand.DropNamespace("shop"),
            new AdminCommand.ChangeSettings(List.of(new AdminCommand.Setting("sessionsMax", 1))),
            new AdminCommand.SwitchDeadlockBreak("shop", true),
            new AdminCommand.RaiseLevel(4),
            new AdminCommand.EndRecovery(),
            new AdminCommand.RaiseEpoch(4),
            new AdminCommand.ChangeMembers(AdminCommand.MemberAction.ADD, "n4", ""),
            new AccessCommand.AddPermission("reader", Permission.EVERYTHING),
            new AccessCommand.RemovePermission("reader", Permission.EVERYTHING),
            new AccessCommand.RemoveRole("reader"),
            new AccessCommand.GrantRole("ada", "reader"),
            new AccessCommand.RevokeRole("ada", "reader"),
            new AccessCommand.SetPassword("ada", null),
            new AccessCommand.RemoveUser("ada"));

    private static final List<Query> QUERIES = List.of(
            new Query.Get("shop", A),
            new Query.Closest("shop", A),
            new Query.List("shop", A, false, false, A, 10, 0),
            new Query.KeysWithoutPath("shop", Key.EMPTY),
            new Query.Namespaces(),
            new Query.Locks("shop", A, Scope.PREFIX, 10),
            new Query.Pool("shop", A, 10),
            new Query.Sessions(0, 10),
            new Query.Pools("shop", null, 10),
            new Query.SessionTrace(7, 0, 10),
            new Query.PrunePolicies("shop", null, 10),
            new Query.Waits("shop", A, 0, 0, 0, 10),
            new Query.Settings(),
            new Query.WhoAmI(),
            new Query.Users("", 10),
            new Query.Roles("", 10),
            new Query.Explain("", Right.READ, "shop", A, false));

    @Test
    void everyRequestOfAClientHasATextOfItsOwnThatNamesNoLibrary() {
        Set<String> texts = new HashSet<>();
        Stream.concat(COMMANDS.stream().map(RequestText::of), QUERIES.stream().map(RequestText::of))
                .forEach(text -> {
                    ReadableMessagesTest.assertReadable(text);
                    assertThat(text).doesNotContain("secret text");
                    assertThat(texts.add(text))
                            .as("\"%s\" names one request only", text)
                            .isTrue();
                });
        assertThat(texts).contains("lock /a/** and /b in shop", "list /a in shop", "revoke lease 1.3");
    }

    @Test
    void noKindOfRequestIsForgottenHere() {
        assertThat(COMMANDS).extracting(Object::getClass).containsExactlyInAnyOrderElementsOf(kindsOf(Command.class));
        assertThat(QUERIES).extracting(Object::getClass).containsExactlyInAnyOrderElementsOf(kindsOf(Query.class));
    }

    /** The records that a sealed type permits, but for those that only nodes send. */
    private static List<Class<?>> kindsOf(Class<?> type) {
        if (type == ClusterCommand.class || type == KeyCommand.class) {
            return List.of();
        }
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses())
                        .flatMap(each -> kindsOf(each).stream())
                        .toList()
                : List.of(type);
    }
}
