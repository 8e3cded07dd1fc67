package io.whatnot.samples.controlplane;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/** One process of the control plane. It runs all three parts. */
public final class Instance {
    private Instance() {}

    /** The arguments are its name and the shared directory. It ends with its standard input. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        String name = arguments[0];
        try (NamespaceManager whatnot = NamespaceManager.builder()
                .name(name)
                .cluster("plane")
                .withPeers(Peers.directory(Path.of(arguments[1])))
                .build()) {
            whatnot.onConnection(state -> IO.println("is " + state));
            Namespace plane = whatnot.namespace("plane");
            Tree tree = new Tree(plane.cache("/", Value::text));
            try (Api api = new Api(plane, tree)) {
                new Scheduler(plane, tree).stand(api.url());
                Thread.ofVirtual().start(new Agent(plane, tree, name));
                IO.println("serves at " + api.url());
                System.in.transferTo(OutputStream.nullOutputStream());
            }
        }
    }
}
