package io.whatnot.client.internal.connection;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.PruneCommand;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Transaction;
import java.util.stream.Collectors;

/**
 * Describes a request in the user's terms, such as "put /orders/42 in shop", for messages that begin with "could not".
 */
public final class RequestText {
    private RequestText() {}

    public static String of(Command command) {
        return switch (command) {
            case ElementCommand change -> of(change);
            case LeaseCommand lease -> of(lease);
            case Transaction transaction -> "run the transaction in " + transaction.namespace();
            case NamespaceCommand.Drop drop -> "drop namespace " + drop.namespace();
            case NamespaceCommand create -> "create namespace " + create.namespace();
            case PoolCommand.Create pool -> "create the pool at " + at(pool.path(), pool.namespace());
            case PoolCommand.Resize pool -> "resize the pool at " + at(pool.path(), pool.namespace());
            case PoolCommand.Remove pool -> "remove the pool at " + at(pool.path(), pool.namespace());
            case PruneCommand.Touch touch -> "touch " + at(touch.path(), touch.namespace());
            case PruneCommand.SetPolicy set -> "set the prune policy of " + at(set.path(), set.namespace());
            case PruneCommand.RemovePolicy remove ->
                "remove the prune policy of " + at(remove.path(), remove.namespace());
            case SessionCommand session -> of(session);
            case AdminCommand change -> of(change);
            case AccessCommand change -> of(change);
            case ClusterCommand _, KeyCommand _ -> throw new AssertionError("clients don't send " + command);
        };
    }

    private static String of(ElementCommand change) {
        String place = at(change.path(), change.namespace());
        return switch (change) {
            case ElementCommand.Put _ -> "put " + place;
            case ElementCommand.PutKey _ -> "put a key below " + place;
            case ElementCommand.Register _ -> "register " + place;
            case ElementCommand.RegisterUnique _ -> "register a child of " + place;
            case ElementCommand.Delete _ -> "delete " + place;
        };
    }

    private static String of(LeaseCommand command) {
        return switch (command) {
            case LeaseCommand.Acquire acquire ->
                (acquire.isClaim() ? "claim " : "lock ")
                        + acquire.targets().stream().map(Target::toString).collect(Collectors.joining(" and "))
                        + " in " + acquire.namespace();
            case LeaseCommand.Renew renew -> "renew lease " + renew.lease();
            case LeaseCommand.Adopt adopt -> "report that cached lease " + adopt.lease() + " is in use";
            case LeaseCommand.Release release -> "release lease " + release.lease();
            case LeaseCommand.Cancel _ -> "cancel a request for a lease";
        };
    }

    private static String of(SessionCommand command) {
        return switch (command) {
            case SessionCommand.Open _ -> "open a session";
            case SessionCommand.Reclaim _ -> "reclaim the session";
            case SessionCommand.Heartbeat _ -> "keep the session alive";
            case SessionCommand.Close _ -> "close the session";
        };
    }

    private static String of(AdminCommand command) {
        return switch (command) {
            case AdminCommand.Revoke revoke -> "revoke lease " + revoke.lease();
            case AdminCommand.EndSession end -> "end session " + end.session();
            case AdminCommand.DropNamespace drop -> "drop namespace " + drop.namespace() + " by force";
            case AdminCommand.RaiseLevel raise -> "raise the feature level to " + raise.level();
            case AdminCommand.EndRecovery _ -> "end the recovery";
            case AdminCommand.RaiseEpoch raise -> "raise the tokens to epoch " + raise.epoch();
            case AdminCommand.ChangeMembers _ -> "change the members of the cluster";
            case AdminCommand.SwitchDeadlockBreak change -> "change the deadlock detection of " + change.namespace();
            case AdminCommand.ChangeSettings _ -> "change the settings of the cluster";
        };
    }

    private static String of(AccessCommand command) {
        return switch (command) {
            case AccessCommand.AddPermission add -> "add a permission to role " + add.role();
            case AccessCommand.RemovePermission remove -> "remove a permission from role " + remove.role();
            case AccessCommand.RemoveRole remove -> "remove role " + remove.role();
            case AccessCommand.GrantRole grant -> "give user " + grant.user() + " role " + grant.role();
            case AccessCommand.RevokeRole revoke -> "revoke role " + revoke.role() + " from user " + revoke.user();
            case AccessCommand.SetPassword set -> "change the password of user " + set.user();
            case AccessCommand.RemoveUser _ -> "remove a user";
        };
    }

    public static String of(Query query) {
        return switch (query) {
            case Query.Get get -> "get " + at(get.path(), get.namespace());
            case Query.Closest closest -> "find the closest element to " + at(closest.path(), closest.namespace());
            case Query.List list -> "list " + at(list.path(), list.namespace());
            case Query.Locks locks -> "list the locks at " + at(locks.path(), locks.namespace());
            case Query.Waits waits -> "list the waits at " + at(waits.path(), waits.namespace());
            case Query.Pool pool -> "describe the pool for " + at(pool.path(), pool.namespace());
            case Query.Pools pools -> "list the pools in " + pools.namespace();
            case Query.PrunePolicies policies -> "list the prune policies in " + policies.namespace();
            case Query.KeysWithoutPath keys -> "list the keys without a path in " + keys.namespace();
            case Query.Sessions _ -> "list the sessions";
            case Query.SessionTrace trace -> "describe session " + trace.session();
            case Query.WhoAmI _ -> "find out this client's user";
            case Query.Explain explain -> "check the permissions at " + at(explain.path(), explain.namespace());
            case Query.Users _ -> "list the users";
            case Query.Roles _ -> "list the roles";
            case Query.Settings _ -> "list the settings of the cluster";
            case Query.Namespaces _ -> "list the namespaces";
        };
    }

    private static String at(AbsolutePath path, String namespace) {
        return path + " in " + namespace;
    }
}
