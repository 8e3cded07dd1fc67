package io.whatnot.samples.demo;

import io.whatnot.samples.controlplane.Instance;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Runs three {@link Instance}s of the control plane, uses their API, and kills two. It fails unless all apps run in the end, each once. */
public final class ControlPlaneDemo {
    private static final String TENANT = "/tenants/acme";
    private static final int APPS = 8;
    private static final int ATTEMPTS = 600;

    private final Stage stage;
    private final HttpClient http;
    private final List<String> alive = new ArrayList<>(List.of("ann", "bob", "cyd"));

    private ControlPlaneDemo(Stage stage, HttpClient http) {
        this.stage = stage;
        this.http = http;
    }

    /** Argument: the directory of the instances. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (Stage stage = new Stage();
                HttpClient http = HttpClient.newHttpClient()) {
            new ControlPlaneDemo(stage, http).run(arguments[0]);
        }
    }

    private void run(String directory) throws IOException, InterruptedException {
        for (String name : alive) {
            stage.start(name, Instance.class, name, directory);
        }
        stage.await(() -> stage.said("serves at").size() == alive.size());
        for (int app = 1; app <= APPS; app++) {
            call("PUT", TENANT + "/apps/app" + app, "v1");
        }
        awaitRunning(APPS, "v1");

        stage.say("the tenant is locked for an upgrade: " + call("POST", TENANT, "v2"));
        awaitRunning(APPS, "v2");

        stage.say("app1 is deleted: " + call("DELETE", TENANT + "/apps/app1", ""));
        awaitRunning(APPS - 1, "v2");

        while (alive.size() > 1) {
            String scheduler = await("/schedulers", list -> list.lines().count() == alive.size())
                    .split(" ", 2)[0];
            stage.say("the scheduler " + scheduler + " is killed");
            stage.kill(scheduler);
            alive.remove(scheduler);
            awaitRunning(APPS - 1, "v2");
        }
        call("PUT", TENANT + "/apps/late", "v2");
        String tree = awaitRunning(APPS, "v2");
        if (tree.contains("app1")) {
            throw new IllegalStateException("the deleted app has come back:\n" + tree);
        }
        stage.say("the last instance has all apps:\n" + tree);
    }

    private String awaitRunning(int apps, String image) throws IOException, InterruptedException {
        String wanted = ".*/running-on-(" + String.join("|", alive) + ")=" + image;
        String tree = await(TENANT, all -> {
            List<String> running =
                    all.lines().filter(line -> line.contains("/running-on-")).toList();
            return running.size() == apps
                    && running.stream()
                                    .filter(line -> line.matches(wanted))
                                    .map(line -> line.split("/running-on-", 2)[0])
                                    .distinct()
                                    .count()
                            == apps;
        });
        stage.say(apps + " apps run with " + image + ", among " + alive);
        return tree;
    }

    private String await(String path, Predicate<String> isDone) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            String answer = call("GET", path, "");
            if (isDone.test(answer)) {
                return answer;
            }
            if (attempt == ATTEMPTS) {
                throw new IllegalStateException(path + " has not settled within a minute:\n" + answer);
            }
            Thread.sleep(100);
        }
    }

    private String call(String method, String path, String body) throws IOException, InterruptedException {
        String url = stage.said("serves at").stream()
                .filter(line -> line.startsWith(alive.getFirst()))
                .map(line -> line.substring(line.indexOf("http")))
                .findAny()
                .orElseThrow();
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IllegalStateException(method + " " + path + " has failed: " + response.body());
        }
        return response.body();
    }
}
