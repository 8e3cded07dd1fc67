package io.whatnot.core.engine.base;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.model.ClusterCommand.BeginAccess;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.TokenKey;
import io.whatnot.core.model.User;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.state.access.Access;
import java.util.ArrayList;
import java.util.List;

/**
 * The users and roles of a cluster at one time, as a node keeps them outside its state.
 *
 * @param revision a revision at which the cluster had exactly these. Revisions also grow across a loss of memory, so they
 *     order all lists of a cluster. 0 if unknown: an older version has written the list
 * @param writtenMillis when the node stored it, by the node's wall clock
 */
public record UserList(long revision, long writtenMillis, List<Role> roles, List<User> users) {
    public UserList {
        roles = List.copyOf(roles);
        users = List.copyOf(users);
    }

    /** The users and roles of a state. */
    public static UserList of(Access access, long revision, long writtenMillis) {
        List<Role> roles = new ArrayList<>();
        access.roles().forEach(entry -> roles.add(entry.value()));
        List<User> users = new ArrayList<>();
        access.accounts().forEach(entry -> users.add(entry.value().user()));
        return new UserList(revision, writtenMillis, roles, users);
    }

    /**
     * Reads what {@link #encode} has written.
     *
     * @throws IllegalArgumentException if the bytes are no list of users
     */
    public static UserList decode(ByteString bytes, long writtenMillis) {
        try {
            Request request = RequestCodec.decode(bytes);
            if (request.command() instanceof BeginAccess begin) {
                return new UserList(request.mark(), writtenMillis, begin.roles(), begin.users());
            }
            throw new IllegalArgumentException("it contains no users");
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** The list as a request. Its revision is the request's mark, because older versions refuse unknown fields. */
    public ByteString encode() {
        return RequestCodec.encode(new Request(0, 0, revision, List.of(), "", beginning()));
    }

    /** The command that installs the list. Its key is new, so no token is valid in a cluster that has lost its state. */
    public BeginAccess beginning() {
        return new BeginAccess(roles, users, TokenKey.random());
    }

    /** The list without the permissions that need feature level 13. These only allow, so nobody gains a right. */
    public UserList withoutBeginnings() {
        List<Role> left = roles.stream()
                .map(role -> new Role(
                        role.name(),
                        role.permissions().stream()
                                .filter(each -> !each.startsWith())
                                .toList()))
                .toList();
        return new UserList(revision, writtenMillis, left, users);
    }

    /** Whether the other list has the same users and roles. */
    public boolean hasSameContent(UserList other) {
        return roles.equals(other.roles) && users.equals(other.users);
    }
}
