package io.whatnot.client.internal.peers;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A pod, as the API has shown it. Its status can be behind what runs on its machine. */
record Pod(Json json) {
    static final String ZONE = "topology.kubernetes.io/zone";

    private static final Pattern SLEEP = Pattern.compile("\\bsleep +([0-9]{1,6})");

    String name() {
        return json.textAt("metadata", "name");
    }

    String uid() {
        return json.textAt("metadata", "uid");
    }

    /** Empty until the kubelet has reported it. */
    String address() {
        return json.textAt("status", "podIP");
    }

    String machine() {
        return json.textAt("spec", "nodeName");
    }

    /** From Kubernetes 1.35 on, a pod gets this label of its Node. */
    String zone() {
        return json.textAt("metadata", "labels", ZONE);
    }

    /** As {@code kubectl get pods --show-labels} prints them. */
    String labels() {
        return json.at("metadata", "labels").properties().entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue().text())
                .reduce((some, next) -> some + "," + next)
                .orElse("<none>");
    }

    String phase() {
        return json.textAt("status", "phase");
    }

    boolean isTerminating() {
        return json.has("metadata", "deletionTimestamp");
    }

    /** The phase alone is not enough: a controller or an eviction can set it before the containers have stopped. */
    boolean hasFinished() {
        return (phase().equals("Succeeded") || phase().equals("Failed"))
                && specs("containers")
                        .allMatch(spec -> status(spec.textAt("name")).has("state", "terminated"))
                && statuses().noneMatch(status -> status.has("state", "running"));
    }

    /** The time from SIGTERM to the kill. A hook before the stop uses up the grace period; only its sleep is known. */
    Optional<Duration> gracePeriod(String container) {
        String grace = json.textAt("spec", "terminationGracePeriodSeconds");
        Json hook = specs("containers")
                .filter(spec -> spec.textAt("name").equals(container))
                .findFirst()
                .orElse(Json.MISSING)
                .at("lifecycle", "preStop");
        Matcher sleep = SLEEP.matcher(
                hook.has("sleep")
                        ? "sleep " + hook.textAt("sleep", "seconds")
                        : hook.at("exec", "command").items().stream()
                                .map(Json::text)
                                .collect(Collectors.joining(" ")));
        long slept = sleep.find() ? Long.parseLong(sleep.group(1)) : 0;
        return grace.matches("[0-9]{1,12}")
                ? Optional.of(Duration.ofSeconds(Math.max(0, Long.parseLong(grace) - slept)))
                : Optional.empty();
    }

    /** Whether an update counts it as ready as soon as it runs. The pods of a Job are not updated. */
    boolean lacksReadinessProbe() {
        return json.textAt("spec", "restartPolicy").equals("Always")
                && specs("containers").noneMatch(spec -> spec.has("readinessProbe"));
    }

    List<String> containers() {
        return names(specs("containers", "initContainers", "ephemeralContainers"));
    }

    /** The containers that can run beside each other: all except the init containers that end before the others start. */
    List<String> lastingContainers() {
        return names(Stream.concat(
                specs("containers", "ephemeralContainers"),
                specs("initContainers")
                        .filter(spec -> spec.textAt("restartPolicy").equals("Always"))));
    }

    boolean isRunning(String container) {
        return status(container).has("state", "running");
    }

    /**
     * The last start or end of a container that is reported, by the clock of the pod's machine, rounded down to a second.
     * {@link Instant#EPOCH} if there is none, as for a container that the kubelet has lost track of.
     */
    Instant lastChange(String container) {
        Json status = status(container);
        String time;
        if (status.has("state", "running")) {
            time = status.textAt("state", "running", "startedAt");
        } else if (status.has("state", "terminated")) {
            time = status.textAt("state", "terminated", "finishedAt");
        } else {
            time = status.textAt("lastState", "terminated", "finishedAt");
        }
        try {
            return Instant.parse(time);
        } catch (DateTimeParseException e) {
            return Instant.EPOCH;
        }
    }

    private Json status(String container) {
        return statuses()
                .filter(status -> status.textAt("name").equals(container))
                .findFirst()
                .orElse(Json.MISSING);
    }

    private Stream<Json> statuses() {
        return Stream.of("containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses")
                .flatMap(kind -> json.at("status", kind).items().stream());
    }

    private Stream<Json> specs(String... kinds) {
        return Stream.of(kinds).flatMap(kind -> json.at("spec", kind).items().stream());
    }

    private static List<String> names(Stream<Json> specs) {
        return specs.map(spec -> spec.textAt("name")).toList();
    }
}
