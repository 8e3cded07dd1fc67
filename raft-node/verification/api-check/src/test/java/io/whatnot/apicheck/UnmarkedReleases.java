package io.whatnot.apicheck;

import io.whatnot.apicheck.Surface.Mark;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The API of the releases a6569e89 and 0aa40749, whose jars have no marks. These lists are promises to the users of those releases:
 * never change them.
 */
final class UnmarkedReleases {
    private static final List<String> API = List.of(
            "io.whatnot.core.model",
            "io.whatnot.client",
            "io.whatnot.client.guard",
            "io.whatnot.testing",
            "io.whatnot.spring",
            "io.whatnot.hessian",
            "io.whatnot.opentelemetry",
            "io.whatnot.core.model.ElementCommand$Condition",
            "io.whatnot.core.model.Transaction$Compare");

    /** No signature of the SDK leads to these types. */
    private static final List<String> INTERNAL_IN_THE_MODEL = List.of(
            "AccessCommand",
            "AdminCommand",
            "ClusterCommand",
            "Command",
            "ElementCommand",
            "Entry",
            "FeatureLevel",
            "LeaseCommand",
            "NamespaceCommand",
            "PasswordHash",
            "PoolCommand",
            "PruneCommand",
            "Query",
            "ReadableDuration",
            "Request",
            "Secret",
            "SessionCommand",
            "TokenKey",
            "Transaction",
            "UnsupportedException",
            "User");

    private UnmarkedReleases() {}

    static Map<String, Mark> marks() {
        Map<String, Mark> marks = new HashMap<>();
        API.forEach(name -> marks.put(name, Mark.PUBLIC_API));
        INTERNAL_IN_THE_MODEL.forEach(name -> marks.put("io.whatnot.core.model." + name, Mark.INTERNAL));
        return marks;
    }
}
