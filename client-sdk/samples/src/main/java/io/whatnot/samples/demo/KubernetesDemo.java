package io.whatnot.samples.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import java.io.IOException;

/**
 * An operator freezes the Deployments of one Kubernetes namespace with a prefix lock. Kubernetes knows nothing of the lock:
 * it only sees that its etcd refuses a write. Exits with 0 if kubectl says what is expected at each step.
 */
public final class KubernetesDemo {
    private static final String FROZEN = "/registry/deployments/shop";
    private static final String HOLDER = "release-manager";
    private static final String REPLICAS = "-n shop get deployment web -o jsonpath={.spec.replicas}";

    private KubernetesDemo() {}

    /** Argument: endpoints. kubectl must reach an API server that stores JSON in this cluster. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
        try (NamespaceManager manager = NamespaceManager.builder().name(HOLDER).connect(arguments[0])) {
            run(manager.namespace("etcd"));
        }
    }

    private static void run(Namespace keys) throws IOException, InterruptedException {
        say("Two namespaces, each with a Deployment:");
        for (String namespace : new String[] {"shop", "shop-test"}) {
            kubectl("create namespace " + namespace, "created");
            kubectl("-n " + namespace + " create deployment web --image=none.invalid/web --replicas=2", "created");
        }

        try (LeaseContext lock = keys.lease(FROZEN).prefix().acquire()) {
            say(HOLDER + " has locked " + FROZEN + " and everything below it. kubectl can only read there:");
            kubectl("-n shop scale deployment web --replicas=9", HOLDER);
            kubectl("-n shop delete deployment web", HOLDER);
            kubectl(REPLICAS, "2");

            say("Other namespaces and other resources work:");
            kubectl("-n shop-test scale deployment web --replicas=9", "scaled");
            kubectl("-n shop create configmap notes", "created");

            String key = FROZEN + "/web";
            String stored = keys.get(key).orElseThrow().value().text();
            keys.put(
                    key,
                    Value.of(stored.replace("\"replicas\":2", "\"replicas\":5")),
                    Put.with().lease(lock));
            say("The holder has written 5 replicas into " + key + ", and Kubernetes sees them:");
            kubectl(REPLICAS, "5");
        }

        say("The lock is released:");
        kubectl("-n shop scale deployment web --replicas=9", "scaled");
        kubectl(REPLICAS, "9");
    }

    private static void say(String text) {
        System.out.println();
        System.out.println(text);
    }

    private static void kubectl(String arguments, String expected) throws IOException, InterruptedException {
        System.out.println("  $ kubectl " + arguments);
        Process process = new ProcessBuilder(("kubectl --request-timeout=60s " + arguments).split(" "))
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        System.out.print(said.indent(4));
        boolean isRefusalExpected = expected.equals(HOLDER);
        if ((process.waitFor() != 0) != isRefusalExpected || !said.contains(expected)) {
            throw new IllegalStateException("kubectl has not answered as expected, with \"" + expected + "\"");
        }
    }
}
