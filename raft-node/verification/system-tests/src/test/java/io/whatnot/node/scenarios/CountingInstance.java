package io.whatnot.node.scenarios;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.Set;

/**
 * An instance of an elastic service, which increments a counter under a lock until SIGTERM. It prints these lines:
 *
 * <pre>
 * OK asked done value token   an increment; times are in milliseconds since 1970
 * FAIL time exception
 * VOTERS count                the voters that it knows, or 0 while it is not a voter
 * CLOSED milliseconds         the time from SIGTERM to the end of close()
 * </pre>
 */
public final class CountingInstance {
    private static final String COUNTER = "/counter";
    private static final long PAUSE_MILLIS = 100;
    private static final long LOOK_MILLIS = 1_000;

    /** Short, because a holder that is killed delays the others for this time. */
    private static final Duration TTL = Duration.ofSeconds(2);

    private final NamespaceManager whatnot;
    private volatile boolean isStopping;

    private CountingInstance(NamespaceManager whatnot) {
        this.whatnot = whatnot;
    }

    /** The arguments are the DNS name with its port, and trustAfter in seconds. */
    public static void main(String[] arguments) {
        Peers peers = Peers.dns(arguments[0]).trustAfter(Duration.ofSeconds(Long.parseLong(arguments[1])));
        CountingInstance instance = new CountingInstance(NamespaceManager.elastic("shop", peers));
        Thread worker = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> instance.stop(worker)));
        Thread observer = new Thread(() -> instance.repeat(instance::printVoters, LOOK_MILLIS));
        observer.setDaemon(true);
        observer.start();
        instance.repeat(instance::increment, PAUSE_MILLIS);
    }

    private interface Step {
        void run() throws InterruptedException;
    }

    private void repeat(Step step, long pauseMillis) {
        try {
            while (!isStopping) {
                try {
                    step.run();
                } catch (RuntimeException e) {
                    System.out.println("FAIL " + System.currentTimeMillis() + " " + e);
                }
                Thread.sleep(pauseMillis);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void increment() throws InterruptedException {
        long asked = System.currentTimeMillis();
        Namespace shop = whatnot.namespace("shop");
        try (LeaseContext lease =
                shop.lease(COUNTER).ttl(TTL).waitTimeout(Duration.ofSeconds(30)).acquire()) {
            long next = 1
                    + shop.get(COUNTER)
                            .map(element -> Long.parseLong(element.value().text()))
                            .orElse(0L);
            shop.put(COUNTER, Value.of(Long.toString(next)), Put.with().lease(lease));
            System.out.println("OK " + asked + " " + System.currentTimeMillis() + " " + next + " "
                    + lease.token().value());
        }
    }

    /** It asks for its own role, because the members may still have an earlier process with this address. */
    private void printVoters() throws InterruptedException {
        String own = System.getenv("WHATNOT_ADDRESS");
        boolean isVoter = whatnot.nodes().stream()
                .anyMatch(node -> node.endpoint().equals(own)
                        && Set.of("leader", "follower").contains(node.role()));
        long voters = isVoter
                ? whatnot.admin().members().stream()
                        .filter(member -> member.role().equals("voter"))
                        .count()
                : 0;
        System.out.println("VOTERS " + voters);
    }

    private void stop(Thread worker) {
        long begun = System.currentTimeMillis();
        isStopping = true;
        try {
            worker.join(500);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        worker.interrupt();
        whatnot.close();
        System.out.println("CLOSED " + (System.currentTimeMillis() - begun));
    }
}
