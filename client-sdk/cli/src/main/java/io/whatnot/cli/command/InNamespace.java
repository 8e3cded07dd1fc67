package io.whatnot.cli.command;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import java.io.PrintWriter;

/** A command that works in one namespace. */
public abstract class InNamespace extends ConnectedCommand {
    @Override
    public Integer call() throws Exception {
        try (NamespaceManager manager = connection().open()) {
            return run(connection().namespace(manager), out());
        }
    }

    public abstract int run(Namespace namespace, PrintWriter out) throws Exception;

    /** The root is never missing, even if nobody has used the namespace yet. */
    public static boolean isMissing(Namespace namespace, String path) throws InterruptedException {
        return !namespace.element(path).path().isRoot() && !namespace.exists(path);
    }

    /** Says that the element does not exist, and returns the exit code for that. */
    public int missing(String path) {
        err().println("there is no element at " + path);
        return 1;
    }
}
