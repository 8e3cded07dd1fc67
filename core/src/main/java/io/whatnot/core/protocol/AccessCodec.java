package io.whatnot.core.protocol;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.PasswordHash;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.TokenKey;
import io.whatnot.core.model.UnsupportedException;
import io.whatnot.core.model.User;
import io.whatnot.core.protocol.v1.V1;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes users, roles, and the related commands and results. */
public final class AccessCodec {
    private AccessCodec() {}

    // ---- commands

    static void put(V1.Request.Builder message, AccessCommand command) {
        switch (command) {
            case AccessCommand.AddPermission add ->
                message.setAddPermission(
                        V1.AddPermission.newBuilder().setRole(add.role()).setPermission(encode(add.permission())));
            case AccessCommand.RemovePermission remove ->
                message.setRemovePermission(V1.RemovePermission.newBuilder()
                        .setRole(remove.role())
                        .setPermission(encode(remove.permission())));
            case AccessCommand.RemoveRole remove ->
                message.setRemoveRole(V1.RemoveRole.newBuilder().setRole(remove.role()));
            case AccessCommand.GrantRole grant ->
                message.setGrantRole(
                        V1.GrantRole.newBuilder().setUser(grant.user()).setRole(grant.role()));
            case AccessCommand.RevokeRole revoke ->
                message.setRevokeRole(
                        V1.RevokeRole.newBuilder().setUser(revoke.user()).setRole(revoke.role()));
            case AccessCommand.SetPassword set ->
                message.setSetPassword(
                        V1.SetPassword.newBuilder().setUser(set.user()).setHash(text(set.password())));
            case AccessCommand.RemoveUser remove ->
                message.setRemoveUser(V1.RemoveUser.newBuilder().setUser(remove.user()));
        }
    }

    static AccessCommand decode(V1.Request message) {
        return switch (message.getCommandCase()) {
            case ADD_PERMISSION -> {
                V1.AddPermission add = RequestCodec.known(message.getAddPermission());
                yield new AccessCommand.AddPermission(add.getRole(), decode(add.getPermission()));
            }
            case REMOVE_PERMISSION -> {
                V1.RemovePermission remove = RequestCodec.known(message.getRemovePermission());
                yield new AccessCommand.RemovePermission(remove.getRole(), decode(remove.getPermission()));
            }
            case REMOVE_ROLE ->
                new AccessCommand.RemoveRole(
                        RequestCodec.known(message.getRemoveRole()).getRole());
            case GRANT_ROLE -> {
                V1.GrantRole grant = RequestCodec.known(message.getGrantRole());
                yield new AccessCommand.GrantRole(grant.getUser(), grant.getRole());
            }
            case REVOKE_ROLE -> {
                V1.RevokeRole revoke = RequestCodec.known(message.getRevokeRole());
                yield new AccessCommand.RevokeRole(revoke.getUser(), revoke.getRole());
            }
            case SET_PASSWORD -> {
                V1.SetPassword set = RequestCodec.known(message.getSetPassword());
                yield new AccessCommand.SetPassword(set.getUser(), password(set.getHash()));
            }
            case REMOVE_USER ->
                new AccessCommand.RemoveUser(
                        RequestCodec.known(message.getRemoveUser()).getUser());
            default -> throw new AssertionError(message.getCommandCase());
        };
    }

    static V1.ClusterBeginAccess encode(ClusterCommand.BeginAccess begin) {
        V1.ClusterBeginAccess.Builder message =
                V1.ClusterBeginAccess.newBuilder().setTokenKey(begin.tokenKey().base64());
        begin.roles().forEach(role -> message.addRoles(encode(role)));
        begin.users().forEach(user -> message.addUsers(encode(user)));
        return message.build();
    }

    static ClusterCommand.BeginAccess decode(V1.ClusterBeginAccess message) {
        return new ClusterCommand.BeginAccess(
                message.getRolesList().stream().map(AccessCodec::decode).toList(),
                message.getUsersList().stream().map(AccessCodec::decode).toList(),
                new TokenKey(message.getTokenKey()));
    }

    // ---- roles and users

    /** The message for a role. */
    public static V1.RoleInfo encode(Role role) {
        V1.RoleInfo.Builder message = V1.RoleInfo.newBuilder().setName(role.name());
        role.permissions().forEach(permission -> message.addPermissions(encode(permission)));
        return message.build();
    }

    /** The role in a message. */
    public static Role decode(V1.RoleInfo message) {
        V1.RoleInfo role = RequestCodec.known(message);
        return new Role(
                role.getName(),
                role.getPermissionsList().stream().map(AccessCodec::decode).toList());
    }

    /** The message for a user, including the password hash. Only for use between nodes. */
    public static V1.UserInfo encode(User user) {
        return V1.UserInfo.newBuilder()
                .setName(user.name())
                .addAllRoles(user.roles())
                .setHash(text(user.password()))
                .build();
    }

    /** The user in a message of a node. */
    public static User decode(V1.UserInfo message) {
        V1.UserInfo user = RequestCodec.known(message);
        return new User(user.getName(), user.getRolesList(), password(user.getHash()));
    }

    private static String text(@Nullable PasswordHash password) {
        return password == null ? "" : password.text();
    }

    private static @Nullable PasswordHash password(String text) {
        return text.isEmpty() ? null : new PasswordHash(text);
    }

    private static V1.Permission encode(Permission permission) {
        V1.Permission.Builder message = V1.Permission.newBuilder()
                .setDenies(!permission.allowed())
                .setNamespaces(permission.namespaces())
                .setPath(permission.path().toString())
                .setStartsWith(permission.startsWith());
        permission.rights().forEach(right -> message.addRights(encode(right)));
        return message.build();
    }

    private static Permission decode(V1.Permission message) {
        V1.Permission permission = RequestCodec.known(message);
        Set<Right> rights = EnumSet.noneOf(Right.class);
        permission.getRightsList().forEach(right -> rights.add(decode(right)));
        return new Permission(
                !permission.getDenies(),
                rights,
                permission.getNamespaces(),
                AbsolutePath.parse(permission.getPath()),
                permission.getStartsWith());
    }

    static V1.Right encode(Right right) {
        return switch (right) {
            case READ -> V1.Right.RIGHT_READ;
            case WRITE -> V1.Right.RIGHT_WRITE;
            case DELETE -> V1.Right.RIGHT_DELETE;
            case LOCK -> V1.Right.RIGHT_LOCK;
            case CLAIM -> V1.Right.RIGHT_CLAIM;
            case WATCH -> V1.Right.RIGHT_WATCH;
            case ADMIN -> V1.Right.RIGHT_ADMIN;
        };
    }

    static Right decode(V1.Right right) {
        return switch (right) {
            case RIGHT_READ -> Right.READ;
            case RIGHT_WRITE -> Right.WRITE;
            case RIGHT_DELETE -> Right.DELETE;
            case RIGHT_LOCK -> Right.LOCK;
            case RIGHT_CLAIM -> Right.CLAIM;
            case RIGHT_WATCH -> Right.WATCH;
            case RIGHT_ADMIN -> Right.ADMIN;
            case RIGHT_UNSPECIFIED, UNRECOGNIZED ->
                throw new UnsupportedException("unknown right; there are " + EnumSet.allOf(Right.class));
        };
    }

    // ---- results

    /** Puts a result about users and roles into a message; false if it is about something else. */
    static boolean put(V1.Result.Builder message, Result result) {
        switch (result) {
            case Result.Identity identity ->
                message.setIdentity(V1.Identity.newBuilder()
                        .setRevision(identity.revision().value())
                        .setAccessControl(identity.accessControl())
                        .setUser(identity.user())
                        .addAllRoles(identity.roles())
                        .setAdministrator(identity.administrator())
                        .addAllReadable(identity.readable().stream()
                                .map(AccessCodec::encode)
                                .toList()));
            case Result.Users users -> {
                V1.Users.Builder body = V1.Users.newBuilder()
                        .setRevision(users.revision().value())
                        .setMore(users.more());
                users.users()
                        .forEach(user -> body.addUsers(V1.UserInfo.newBuilder()
                                .setName(user.name())
                                .addAllRoles(user.roles())
                                .setHasPassword(user.hasPassword())
                                .setAdministrator(user.administrator())));
                message.setUsers(body);
            }
            case Result.Roles roles -> {
                V1.Roles.Builder body = V1.Roles.newBuilder()
                        .setRevision(roles.revision().value())
                        .setMore(roles.more());
                roles.roles().forEach(role -> body.addRoles(encode(role)));
                message.setRoles(body);
            }
            case Result.Decision decision -> {
                V1.Decision.Builder body = V1.Decision.newBuilder()
                        .setRevision(decision.revision().value())
                        .setAllowed(decision.allowed())
                        .setRole(decision.role());
                Permission permission = decision.permission();
                if (permission != null) {
                    body.setPermission(encode(permission));
                }
                message.setDecision(body);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    static Result decode(V1.Result message) {
        return switch (message.getKindCase()) {
            case IDENTITY -> {
                V1.Identity identity = message.getIdentity();
                yield new Result.Identity(
                        new Revision(identity.getRevision()),
                        identity.getAccessControl(),
                        identity.getUser(),
                        identity.getRolesList(),
                        identity.getAdministrator(),
                        identity.getReadableList().stream()
                                .map(AccessCodec::decode)
                                .toList());
            }
            case USERS ->
                new Result.Users(
                        new Revision(message.getUsers().getRevision()),
                        message.getUsers().getUsersList().stream()
                                .map(user -> new Result.UserView(
                                        user.getName(),
                                        user.getRolesList(),
                                        user.getHasPassword(),
                                        user.getAdministrator()))
                                .toList(),
                        message.getUsers().getMore());
            case ROLES ->
                new Result.Roles(
                        new Revision(message.getRoles().getRevision()),
                        message.getRoles().getRolesList().stream()
                                .map(AccessCodec::decode)
                                .toList(),
                        message.getRoles().getMore());
            case DECISION -> {
                V1.Decision decision = message.getDecision();
                yield new Result.Decision(
                        new Revision(decision.getRevision()),
                        decision.getAllowed(),
                        decision.getRole(),
                        decision.hasPermission() ? decode(decision.getPermission()) : null);
            }
            default -> throw new AssertionError(message.getKindCase());
        };
    }
}
