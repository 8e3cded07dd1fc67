package io.whatnot.node.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Peers;
import io.whatnot.core.embedded.RestorableStore;
import io.whatnot.core.platform.Platform.Identity;
import io.whatnot.core.platform.Platform.RecordStore;
import io.whatnot.core.platform.Platform.RecordStore.Version;
import io.whatnot.core.wire.TrialAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Checks {@code Peers.kubernetes} against the API server of scripts/checks/kubernetes, with the sample's role. It is the
 * kubelet too, by the functions of scripts/lib/kubernetes.sh. Each step leaves its pods to the next.
 */
public final class KubernetesCheck {
    private static final int RIVALS = 20;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Path work = Path.of(Objects.requireNonNull(System.getenv("work"), "run scripts/checks/kubernetes"));

    private KubernetesCheck() {}

    public static void main(String[] arguments) throws Exception {
        KubernetesCheck check = new KubernetesCheck();
        check.listing();
        check.record();
        check.containers();
        check.pods();
        check.mistakes();
    }

    private void listing() throws Exception {
        System.out.println("An instance finds its pod by its token, and lists the pods that are not ready.");
        shell("create_pod a; create_pod b; create_pod c; create_pod d");
        assertThatIOException().isThrownBy(in("a")::identify).withMessageContaining("has not yet reported");
        shell("report_running a 127.0.0.1; report_running b 127.0.0.2; report_running c 127.0.0.3");
        assertThat(in("a").ownEndpoint()).isEqualTo("127.0.0.1:7400");
        assertThat(in("a").endpoints()).containsExactly("127.0.0.1:7400", "127.0.0.2:7400", "127.0.0.3:7400");
        assertThat(in("b").identify().machine()).isEqualTo("machine-b");
        assertThat(in("a", "app in (shop, cart), !canary").endpoints()).hasSize(3);
    }

    private void record() throws Exception {
        System.out.println("One of many writes of the record wins, and none revives a deleted record.");
        RecordStore record = in("a").recordOf("shop").orElseThrow();
        String text = "a \"text\"\n\u5e97 " + "x".repeat(30_000);
        assertThat(record.read()).isEmpty();
        assertThat(winners(() -> record.create(text))).isOne();
        for (int i = 0; i < 2; i++) {
            Version read = record.read().orElseThrow();
            assertThat(read.text()).isEqualTo(text);
            assertThat(winners(() -> record.replace(read, text)))
                    .as("of writes of the same text")
                    .isOne();
        }
        assertThatIOException()
                .isThrownBy(in("a", "app").recordOf("shop").orElseThrow()::read)
                .withMessageContaining("its own cluster name");
        Version deleted = record.read().orElseThrow();
        shell("kubectl delete lease whatnot-shop");
        assertThat(record.replace(deleted, "stale")).isFalse();
        assertThat(record.read()).isEmpty();
        assertThat(record.create("new")).isTrue();
        assertThat(record.replace(deleted, "stale")).isFalse();
        for (String cluster : List.of("Shop", "shop_1.", "\u5e97", "-", "x".repeat(63))) {
            assertThat(in("a").recordOf(cluster).orElseThrow().create(""))
                    .as(cluster)
                    .isTrue();
        }
        shell("kubectl annotate lease whatnot-shop whatnot.io/record-");
        assertThatIOException().isThrownBy(record::read).withMessageContaining("not Whatnot's");
    }

    private void containers() throws Exception {
        System.out.println("The end of a container proves the end of its process, but not of the next one.");
        Identity first = in("b").identify();
        assertThat(hasEnded(first)).isFalse();
        awaitNextSecond();
        shell("report_ended b Running");
        assertThat(hasEnded(first)).isTrue();
        shell("report_running b 127.0.0.2");
        Identity second = in("b").identify();
        assertThat(hasEnded(first)).isTrue();
        assertThat(hasEnded(second)).isFalse();
    }

    private void pods() throws Exception {
        System.out.println(
                "A pod that has finished is a proof. One that is gone, is terminating or has other labels is none.");
        Identity b = in("b").identify();
        Identity c = in("c").identify();
        shell("kubectl label pod b app-; kubectl delete pod c --grace-period 1 --wait=false");
        assertThat(in("a").endpoints()).containsExactly("127.0.0.1:7400", "127.0.0.3:7400");
        assertThat(hasEnded(b)).isFalse();
        assertThat(in("a").fateOf(c).reason()).contains("Terminating");
        assertThat(hasEnded(c)).isFalse();
        shell("report_ended c Failed");
        assertThat(in("a").fateOf(c).reason()).contains("has finished");
        assertThat(in("a").endpoints()).containsExactly("127.0.0.1:7400");
        shell("remove_pod c");
        assertThat(in("a").fateOf(c).reason()).contains("its pod c is gone");
        assertThat(hasEnded(c)).isFalse();
        shell("create_pod c; report_running c 127.0.0.3");
        assertThat(hasEnded(c)).isFalse();

        System.out.println("A record that was restored from a backup shows that. A write keeps the record's labels.");
        RestorableStore record = (RestorableStore) in("a").recordOf("shop").orElseThrow();
        shell("kubectl delete lease whatnot-shop");
        record.create("");
        shell("kubectl label lease whatnot-shop backup=no");
        assertThat(record.replace(record.read().orElseThrow(), c.sandbox())).isTrue();
        assertThat(record.inspect().isIntact()).isTrue();
        shell(
                "kubectl get lease --selector backup=no --output yaml | grep -vE '^ *(uid|resourceVersion):' >$work/backup;"
                        + " kubectl delete lease whatnot-shop; kubectl create --filename $work/backup");
        assertThat(record.read()).isPresent();
        assertThat(record.inspect().isIntact()).isFalse();
    }

    private void mistakes() throws Exception {
        System.out.println("Each mistake in the deployment has its message.");
        assertThatIOException()
                .isThrownBy(in("a", "app=cart")::ownEndpoint)
                .withMessageContaining("labels are app=shop");
        assertThatIOException()
                .isThrownBy(in("a", "app shop")::ownEndpoint)
                .withMessageContaining("refuses the selector");
        assertThatIOException()
                .isThrownBy(in("a").namespace("default")::ownEndpoint)
                .withMessageContaining("resources: [pods]");

        Path account = work.resolve("accounts/d");
        RecordStore record = in("d").recordOf("other").orElseThrow();
        Files.writeString(account.resolve("token"), "expired");
        assertThatIOException().isThrownBy(record::read).withMessageContaining("refuses the token");
        assertThatIOException().isThrownBy(() -> record.create("")).withMessageContaining("refuses the token");
        Files.copy(
                TrialAuthority.in(work.resolve("other-authority")).certificate(),
                account.resolve("ca.crt"),
                StandardCopyOption.REPLACE_EXISTING);
        assertThatIOException()
                .isThrownBy(record::read)
                .withMessageContainingAll("certificate that is not valid", "ca.crt");

        shell("kubectl delete rolebinding shop-whatnot");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThatIOException()
                        .isThrownBy(in("a").recordOf("shop").orElseThrow()::read)
                        .withMessageContainingAll("system:serviceaccount:elastic:shop", "resources: [leases]"));
    }

    private Peers.Kubernetes in(String pod) {
        return in(pod, "app=shop");
    }

    private Peers.Kubernetes in(String pod, String labels) {
        return Peers.kubernetes(labels).serviceAccount(work.resolve("accounts").resolve(pod));
    }

    private boolean hasEnded(Identity process) throws IOException {
        return in("a").fateOf(process).hasEnded();
    }

    /** The kubelet's times are whole seconds. */
    private static void awaitNextSecond() {
        long second = Instant.now().getEpochSecond();
        await().atMost(PATIENCE).until(() -> Instant.now().getEpochSecond() > second);
    }

    private static int winners(Callable<Boolean> write) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(RIVALS);
        try {
            int winners = 0;
            for (Future<Boolean> result : threads.invokeAll(Collections.nCopies(RIVALS, write))) {
                winners += result.get() ? 1 : 0;
            }
            return winners;
        } finally {
            threads.shutdownNow();
        }
    }

    private static void shell(String commands) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder(
                        "bash",
                        "-c",
                        ". \"$root/scripts/lib/common.sh\"; . \"$root/scripts/lib/kubernetes.sh\"; " + commands)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        assertThat(shell.waitFor()).as(commands).isZero();
    }
}
