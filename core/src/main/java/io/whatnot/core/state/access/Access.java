package io.whatnot.core.state.access;

import io.whatnot.core.model.PasswordHash;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.TokenKey;
import io.whatnot.core.model.User;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The users and roles of a cluster with access control. In a published state it never changes. */
public final class Access {
    /** The estimated sizes of a user and of a permission. */
    private static final long USER_BYTES = 300;

    private static final long PERMISSION_BYTES = 200;

    /**
     * A user and the combined rights of its roles.
     *
     * @param user the stored user
     * @param since the revision that created the user or set its current password; older tokens are invalid
     * @param rights what it may do
     */
    public record Account(User user, long since, Rights rights) {}

    private final Edit edit;
    private OrderedMap<String, Role> roles;
    private OrderedMap<String, Account> accounts;
    private @Nullable TokenKey tokenKey;
    private long revision;
    private boolean inDoubt;
    private int administrators;
    private long bytes;

    /** Creates an instance with access control disabled. */
    public Access(Edit edit) {
        this.edit = edit;
        this.roles = OrderedMap.empty();
        this.accounts = OrderedMap.empty();
    }

    /** Creates a copy that can be changed under another edit. */
    public Access(Access from, Edit edit) {
        this.edit = edit;
        this.roles = from.roles;
        this.accounts = from.accounts;
        this.tokenKey = from.tokenKey;
        this.revision = from.revision;
        this.inDoubt = from.inDoubt;
        this.administrators = from.administrators;
        this.bytes = from.bytes;
    }

    /** Whether access control is enabled. Without it, every client may do everything. */
    public boolean isOn() {
        return tokenKey != null;
    }

    /** The revision since which users and roles are as they are; 0 if unknown, as always below feature level 12. */
    public long revision() {
        return revision;
    }

    /** Whether the cluster has lost its memory since that revision, so that a node may remember newer users. */
    public boolean isInDoubt() {
        return inDoubt;
    }

    /** The key that signs the tokens of password logins. Access control must be enabled. */
    public TokenKey tokenKey() {
        return Objects.requireNonNull(tokenKey, "access control has not begun");
    }

    /** The account of a user, or null if the cluster doesn't know it. */
    public @Nullable Account account(String user) {
        return accounts.get(user);
    }

    /** What a user may do; nothing if the cluster doesn't know it. */
    public Rights rights(String user) {
        Account account = accounts.get(user);
        return account == null ? Rights.NONE : account.rights;
    }

    /** The role of that name, or null. */
    public @Nullable Role role(String name) {
        return roles.get(name);
    }

    /** All roles, by name. */
    public OrderedMap<String, Role> roles() {
        return roles;
    }

    /** All accounts, by the user's name. */
    public OrderedMap<String, Account> accounts() {
        return accounts;
    }

    /** How many users may administer the cluster. */
    public int administrators() {
        return administrators;
    }

    /** The first of them by name; empty without access control. */
    public String anyAdministrator() {
        for (OrderedMap.Entry<String, Account> account : accounts) {
            if (account.value().rights.isAdministrator()) {
                return account.key();
            }
        }
        return "";
    }

    /** About how much memory it takes. */
    public long bytes() {
        return bytes;
    }

    // ---- changes

    /** Enables access control. */
    public void begin(TokenKey key) {
        edit.requireOpen();
        tokenKey = key;
    }

    /** Sets {@link #revision} and {@link #isInDoubt}. */
    public void date(long since, boolean doubt) {
        edit.requireOpen();
        revision = since;
        inDoubt = doubt;
    }

    /** Adds or replaces a role, and updates the rights of its users. */
    public void putRole(Role role) {
        count(roles.get(role.name()), role);
        roles = roles.put(edit, role.name(), role);
        reviseAll(role.name());
    }

    /** Removes a role, and revokes it from its users. */
    public void removeRole(String name) {
        count(roles.get(name), null);
        roles = roles.remove(edit, name);
        reviseAll(name);
    }

    /** Adds a user, or changes it. */
    public void putUser(User user, long since) {
        put(new Account(user, since, rightsOf(user)));
    }

    /** Removes a user. */
    public void removeUser(String name) {
        Account before = accounts.get(name);
        if (before != null) {
            accounts = accounts.remove(edit, name);
            administrators -= before.rights.isAdministrator() ? 1 : 0;
            bytes -= bytes(before);
        }
    }

    private void put(Account account) {
        removeUser(account.user.name());
        accounts = accounts.put(edit, account.user.name(), account);
        administrators += account.rights.isAdministrator() ? 1 : 0;
        bytes += bytes(account);
    }

    /** Updates the users of a role that was changed or removed. */
    private void reviseAll(String role) {
        List<Account> concerned = new ArrayList<>();
        accounts.forEach(entry -> {
            if (entry.value().user.roles().contains(role)) {
                concerned.add(entry.value());
            }
        });
        for (Account account : concerned) {
            User user = account.user;
            List<String> left = user.roles().stream()
                    .filter(name -> roles.get(name) != null)
                    .toList();
            put(new Account(new User(user.name(), left, user.password()), account.since, rightsOf(user)));
        }
    }

    private Rights rightsOf(User user) {
        List<Role> own = new ArrayList<>();
        for (String name : user.roles()) {
            Role role = roles.get(name);
            if (role != null) {
                own.add(role);
            }
        }
        return Rights.of(own);
    }

    private void count(@Nullable Role before, @Nullable Role after) {
        bytes += (after == null ? 0 : bytes(after)) - (before == null ? 0 : bytes(before));
    }

    private static long bytes(Role role) {
        long bytes = PERMISSION_BYTES + role.name().length();
        for (Permission permission : role.permissions()) {
            bytes += PERMISSION_BYTES + permission.path().length();
        }
        return bytes;
    }

    private static long bytes(Account account) {
        PasswordHash password = account.user.password();
        return USER_BYTES
                + account.user.name().length()
                + (password == null ? 0 : password.text().length())
                + 50L * account.user.roles().size();
    }
}
