package io.whatnot.core.engine.ingress;

import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.Role;
import io.whatnot.core.wire.ClusterSecret;

/** Keeps the user of a cluster's secret an administrator. Without its rights, all instances would be locked out. */
final class SecretUser {
    static final String REFUSAL = "the user " + ClusterSecret.USER + " stands for everybody who has the cluster's"
            + " secret, so it must keep the role " + Role.ADMINISTRATOR + " as it is, and gets no other role."
            + " To keep somebody out, replace the secret: whatnot secret --help";

    private SecretUser() {}

    /** Whether the command could take rights from that user. Another role could, by what it denies. */
    static boolean isEndangeredBy(Command command) {
        if (command instanceof AccessCommand.RemoveUser remove) {
            return isUser(remove.user());
        }
        if (command instanceof AccessCommand.RevokeRole revoke) {
            return isUser(revoke.user()) && isRole(revoke.role());
        }
        if (command instanceof AccessCommand.GrantRole grant) {
            return isUser(grant.user()) && !isRole(grant.role());
        }
        if (command instanceof AccessCommand.AddPermission add) {
            return isRole(add.role()) && !add.permission().allowed();
        }
        if (command instanceof AccessCommand.RemovePermission remove) {
            return isRole(remove.role()) && remove.permission().isAboutEverything();
        }
        return command instanceof AccessCommand.RemoveRole remove && isRole(remove.role());
    }

    private static boolean isUser(String name) {
        return name.equals(ClusterSecret.USER);
    }

    private static boolean isRole(String name) {
        return name.equals(Role.ADMINISTRATOR);
    }
}
