package io.whatnot.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.testing.proxy.FaultyProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A process of the {@link Shop}. Its log is in the folder {@code target}. */
final class Instance implements AutoCloseable {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final FaultyProxy proxy = new FaultyProxy();
    private final Process process;
    private final int port;

    Instance(String name, String namespace, String... properties) throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Shop.class.getName(),
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--spring.datasource.url=" + Database.URL,
                "--spring.jpa.properties.hibernate.cache.use_second_level_cache=false",
                "--spring.jpa.open-in-view=false",
                "--whatnot.name=" + name,
                "--whatnot.endpoints=" + proxy.forward("127.0.0.1:0", "127.0.0.1:" + Integer.getInteger("node.port")),
                "--whatnot.namespace=" + namespace,
                "--whatnot.cache.enabled=true",
                "--whatnot.cache.defaults.store-by-copy=true"));
        command.addAll(List.of(properties));
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        Path.of("target", name + ".log").toFile()))
                .start();
    }

    void awaitStart() {
        await().atMost(Duration.ofMinutes(3))
                .failFast("the process has ended", () -> !process.isAlive())
                .ignoreExceptions()
                .until(() -> get("/held") == 0);
    }

    CompletableFuture<HttpResponse<String>> send(String method, String path) {
        return HTTP.sendAsync(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .timeout(Duration.ofMinutes(2))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    long get(String path) {
        HttpResponse<String> answer = send("GET", path).join();
        assertThat(answer.statusCode()).as(path).isEqualTo(200);
        return Long.parseLong(answer.body());
    }

    void post(String path) {
        assertThat(send("POST", path).join().statusCode()).as(path).isEqualTo(200);
    }

    void signal(String signal) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        proxy.close();
    }
}
