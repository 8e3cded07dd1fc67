package io.whatnot.core.state.queries;

import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Role;
import io.whatnot.core.state.State;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.access.Access.Account;
import io.whatnot.core.state.access.Rights;
import io.whatnot.core.state.access.Rights.Rule;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.rules.AnswerRoom;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Answers queries about users and roles. */
final class AccessQueries {
    private AccessQueries() {}

    static Result whoAmI(State state, String user) {
        Access access = state.access;
        Account account = access.account(user);
        return new Result.Identity(
                new Revision(state.revision),
                access.isOn(),
                user,
                account == null ? List.of() : account.user().roles(),
                !access.isOn() || access.rights(user).isAdministrator(),
                readable(access, user));
    }

    @SuppressWarnings("MixedMutabilityReturnType")
    private static List<Permission> readable(Access access, String user) {
        if (!access.isOn()) {
            return List.of(Permission.EVERYTHING);
        }
        List<Permission> readable = new ArrayList<>();
        AnswerRoom room = new AnswerRoom(Query.PAGE_MAX);
        Iterator<Permission> rest = access.rights(user).granting(Right.READ).iterator();
        while (rest.hasNext() && room.isLeft()) {
            Permission permission = rest.next();
            readable.add(permission);
            room.take(permission.toString().getBytes(StandardCharsets.UTF_8).length);
        }
        return readable;
    }

    static Result users(State state, Query.Users query) {
        List<Result.UserView> page = new ArrayList<>();
        Iterator<OrderedMap.Entry<String, Account>> rest =
                state.access.accounts().iterator(query.after(), false);
        while (rest.hasNext() && page.size() < query.limit()) {
            Account account = rest.next().value();
            page.add(new Result.UserView(
                    account.user().name(),
                    account.user().roles(),
                    account.user().password() != null,
                    account.rights().isAdministrator()));
        }
        return new Result.Users(new Revision(state.revision), page, rest.hasNext());
    }

    static Result roles(State state, Query.Roles query) {
        List<Role> page = new ArrayList<>();
        AnswerRoom room = new AnswerRoom(query.limit());
        Iterator<OrderedMap.Entry<String, Role>> rest = state.access.roles().iterator(query.after(), false);
        while (rest.hasNext() && room.isLeft()) {
            Role role = rest.next().value();
            page.add(role);
            long bytes = role.name().length();
            for (Permission permission : role.permissions()) {
                bytes += permission.toString().length();
            }
            room.take(bytes);
        }
        return new Result.Roles(new Revision(state.revision), page, rest.hasNext());
    }

    static Result explain(State state, Query.Explain query, String viewer) {
        Revision revision = new Revision(state.revision);
        if (!state.access.isOn()) {
            return new Result.Decision(revision, true, "", null);
        }
        Rights rights = state.access.rights(query.user().isEmpty() ? viewer : query.user());
        Rule deciding = rights.deciding(query.right(), query.namespace(), query.path());
        if (deciding == null) {
            return new Result.Decision(revision, false, "", null);
        }
        Rule denying = deciding.permission().allowed() && query.below()
                ? rights.denyingBelow(query.right(), query.namespace(), query.path())
                : null;
        Rule rule = denying == null ? deciding : denying;
        return new Result.Decision(revision, rule.permission().allowed(), rule.role(), rule.permission());
    }
}
