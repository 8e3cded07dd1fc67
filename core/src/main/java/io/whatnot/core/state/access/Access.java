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
    /** About what a user, and a permission, take. */
    private static final long USER_BYTES = 300;

    private static final long PERMISSION_BYTES = 200;

    /**
     * A user, and what its roles add up to.
     *
     * @param user as the cluster knows it
     * @param since the revision at which the user came to be, or got its present password: tokens for earlier ones don't count
     * @param rights what it may do
     */
    public record Account(User user, long since, Rights rights) {}

    private final Edit edit;
    private OrderedMap<String, Role> roles;
    private OrderedMap<String, Account> accounts;
    private @Nullable TokenKey tokenKey;
    private int administrators;
    private long bytes;

    /** Access control that has not begun. */
    public Access(Edit edit) {
        this.edit = edit;
        this.roles = OrderedMap.empty();
        this.accounts = OrderedMap.empty();
    }

    /** The same, to be changed under another edit. */
    public Access(Access from, Edit edit) {
        this.edit = edit;
        this.roles = from.roles;
        this.accounts = from.accounts;
        this.tokenKey = from.tokenKey;
        this.administrators = from.administrators;
        this.bytes = from.bytes;
    }

    /** Whether access control has begun; until then everybody may do everything. */
    public boolean isOn() {
        return tokenKey != null;
    }

    /** What tokens for passwords are signed with. Access control has to have begun. */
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

    /** About how much memory it takes. */
    public long bytes() {
        return bytes;
    }

    // ---- changes

    /** From now on access control holds. */
    public void begin(TokenKey key) {
        edit.requireOpen();
        tokenKey = key;
    }

    /** Adds a role, or gives it other permissions; all who have it are changed with it. */
    public void putRole(Role role) {
        count(roles.get(role.name()), role);
        roles = roles.put(edit, role.name(), role);
        reviseAll(role.name());
    }

    /** Takes a role away, also from its users. */
    public void removeRole(String name) {
        count(roles.get(name), null);
        roles = roles.remove(edit, name);
        reviseAll(name);
    }

    /** Adds a user, or changes it. */
    public void putUser(User user, long since) {
        put(new Account(user, since, rightsOf(user)));
    }

    /** Takes a user away. */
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

    /** A role has changed, or is gone: so do those who have it. */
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
