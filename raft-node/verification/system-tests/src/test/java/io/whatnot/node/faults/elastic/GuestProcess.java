package io.whatnot.node.faults.elastic;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.platform.Platform;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** An application with an instance. It answers each line of its input with a line that begins with "= ". */
final class GuestProcess {
    private static final long CHOKE_NANOS = Duration.ofSeconds(4).toNanos();

    private static Object @Nullable [] rows;

    private GuestProcess() {}

    /** NAME ENDPOINT PLATFORM_SERVER */
    public static void main(String[] arguments) throws Exception {
        Platform.Identity identity = new Platform.Identity(arguments[0], arguments[0], "", "");
        NamespaceManager whatnot = NamespaceManager.builder()
                .cluster("shop")
                .sessionTtl(Duration.ofMinutes(10))
                .withPeers(new PlayedPeers(arguments[2], arguments[1], identity))
                .build();
        Namespace shop = whatnot.namespace("shop");
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String answer;
            try {
                answer = answer(line.split(" ", -1), whatnot, shop);
            } catch (RuntimeException e) {
                answer = e.toString();
            }
            System.out.println("\n= " + answer); // a full heap may have cut off the log's last line
        }
        Runtime.getRuntime().halt(0);
    }

    private static String answer(String[] words, NamespaceManager whatnot, Namespace shop) throws Exception {
        switch (words[0]) {
            case "lock" -> // the owner lets a test repeat the command
                shop.lease(words[1])
                        .owner("application")
                        .waitTimeout(Duration.ofSeconds(60))
                        .acquire();
            case "overflow" -> overflow();
            case "choke" -> choke();
            case "jam" -> RaftLock.take(words[1]);
            case "brim" -> brim();
            case "ready" -> {
                return whatnot.readiness().problem().orElse("ok");
            }
            case "live" -> {
                return whatnot.liveness().problem().orElse("ok");
            }
            case "copies" -> {
                return Integer.toString(whatnot.copies().orElseThrow());
            }
            default -> Ballast.obeys(words[0]);
        }
        return "ok";
    }

    /** A query without a limit. Other threads meet the full heap too. */
    private static void overflow() throws InterruptedException {
        Thread.sleep(1);
        for (int bytes = 1 << 20; bytes >= 16; bytes /= 16) {
            fill(bytes);
        }
        Thread.sleep(700);
        rows = null;
    }

    /** Takes each byte that becomes free, for so long that all timers of the instance are due meanwhile. */
    private static void choke() {
        fill(1 << 20);
        fill(1 << 10);
        long begun = System.nanoTime();
        while (System.nanoTime() - begun < CHOKE_NANOS) {
            fill(0);
        }
        rows = null;
    }

    /** Fills the heap for a moment. Small objects still fit, so other threads go on. */
    private static void brim() {
        fill(8 << 20);
        rows = null;
    }

    private static void fill(int bytes) {
        try {
            while (true) {
                rows = new Object[] {rows, new byte[bytes]};
            }
        } catch (OutOfMemoryError e) {
            return; // smaller rows still fit
        }
    }
}
