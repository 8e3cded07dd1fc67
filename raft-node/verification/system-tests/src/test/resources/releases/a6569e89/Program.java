import io.whatnot.client.*;
import io.whatnot.core.model.*;
import java.util.*;

/** A program for the release a6569e89. Never adapt it to a later version. */
public final class Program {
    public static void main(String[] arguments) throws Exception {
        try (NamespaceManager whatnot = new Tenant(Everyday.connect("program", arguments[0]));
                NamespaceManager rival = new Tenant(Everyday.connect("rival", arguments[0]))) {
            Everyday.run(whatnot, rival);
            Everyday.say("role", whatnot.nodes().get(0).role());
        }
        // A user's fake returns results that it has made itself.
        Result.Locks locks = new Result.Locks(new Revision(7), List.of(), List.of(), true);
        Everyday.say("fake locks", locks.revision(), locks.held(), locks.waiting(), locks.more());
        Result.SessionTrace trace = new Result.SessionTrace(new Revision(8), new Actor("fake", 1), 20, 10, List.of(), false);
        Everyday.say("fake trace", trace.revision(), trace.session().name(), trace.ttlMillis(), trace.remainingMillis());
    }

    /** A user's own implementation of the interface. */
    private record Tenant(NamespaceManager real) implements NamespaceManager {
        @Override public Namespace namespace(String name) { return real.namespace("tenant-" + name); }
        @Override public List<Result.NamespaceView> namespaces() throws InterruptedException { return real.namespaces(); }
        @Override public List<NodeStatus> nodes() throws InterruptedException { return real.nodes(); }
        @Override public void createNamespace(String name) throws InterruptedException { real.createNamespace("tenant-" + name); }
        @Override public void dropNamespace(String name) throws InterruptedException { real.dropNamespace("tenant-" + name); }
        @Override public Admin admin() { return real.admin(); }
        @Override public void close() { real.close(); }
    }
}
