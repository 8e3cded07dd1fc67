package io.whatnot.node.port.etcd;

import com.google.protobuf.Empty;
import io.whatnot.core.grpc.Code;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import java.util.List;

/** The methods of etcd's API that we don't serve. Each answers UNIMPLEMENTED, and says what to use instead. */
final class RefusedMethods {
    private static final String ACCESS = "Set access control in the nodes' settings; see docs/servers/security.md";
    private static final String DIGESTS =
            "The nodes compare digests of their state by themselves; see \"whatnot status\"";

    private RefusedMethods() {}

    static List<EtcdMethod<?>> all() {
        return List.of(
                refused("KV/RangeStream", "", "Read the range in pages with Range and `limit`"),
                refused("Cluster/MemberAdd", "/cluster/member/add", use("member add")),
                refused("Cluster/MemberRemove", "/cluster/member/remove", use("member remove")),
                refused("Cluster/MemberUpdate", "/cluster/member/update", use("member replace")),
                refused("Cluster/MemberPromote", "/cluster/member/promote", use("member promote")),
                refused("Maintenance/MoveLeader", "/maintenance/transfer-leadership", use("member transfer")),
                refused("Maintenance/Snapshot", "/maintenance/snapshot", use("backup")),
                refused("Maintenance/Hash", "/maintenance/hash", DIGESTS),
                refused("Maintenance/HashKV", "/maintenance/hashkv", DIGESTS),
                refused(
                        "Maintenance/Downgrade",
                        "/maintenance/downgrade",
                        "See docs/servers/compatibility.md for feature levels"),
                refused("Auth/AuthEnable", "/auth/enable", ACCESS),
                refused("Auth/AuthDisable", "/auth/disable", ACCESS),
                refused("Auth/UserAdd", "/auth/user/add", use("user password")),
                refused("Auth/UserGet", "/auth/user/get", use("user list")),
                refused("Auth/UserList", "/auth/user/list", use("user list")),
                refused("Auth/UserDelete", "/auth/user/delete", use("user remove")),
                refused("Auth/UserChangePassword", "/auth/user/changepw", use("user password")),
                refused("Auth/UserGrantRole", "/auth/user/grant", use("grant")),
                refused("Auth/UserRevokeRole", "/auth/user/revoke", use("grant --undo")),
                refused("Auth/RoleAdd", "/auth/role/add", use("role allow")),
                refused("Auth/RoleGet", "/auth/role/get", use("role list")),
                refused("Auth/RoleList", "/auth/role/list", use("role list")),
                refused("Auth/RoleDelete", "/auth/role/delete", use("role remove")),
                refused("Auth/RoleGrantPermission", "/auth/role/grant", use("role allow")),
                refused("Auth/RoleRevokePermission", "/auth/role/revoke", use("role allow --undo")));
    }

    private static String use(String command) {
        return "Use \"whatnot " + command + "\"";
    }

    private static EtcdMethod<?> refused(String method, String route, String instead) {
        EtcdError error = new EtcdError(
                Code.UNIMPLEMENTED,
                "Whatnot does not serve etcd's " + method.substring(method.indexOf('/') + 1) + ". " + instead);
        return EtcdMethod.unary(
                        "etcdserverpb." + method,
                        route.isEmpty() ? List.of() : List.of(route),
                        Empty.getDefaultInstance(),
                        Empty.getDefaultInstance(),
                        (call, request) -> call.fail(error))
                .withoutCredentials();
    }
}
