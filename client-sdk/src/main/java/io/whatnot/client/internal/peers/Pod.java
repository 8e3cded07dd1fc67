package io.whatnot.client.internal.peers;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.stream.Stream;

/** A pod, as the API has shown it. Its status can be behind what runs on its machine. */
record Pod(Json json) {
    String name() {
        return json.textAt("metadata", "name");
    }

    String uid() {
        return json.textAt("metadata", "uid");
    }

    String version() {
        return json.textAt("metadata", "resourceVersion");
    }

    /** Empty until the kubelet has reported it. */
    String address() {
        return json.textAt("status", "podIP");
    }

    String machine() {
        return json.textAt("spec", "nodeName");
    }

    /** Only a label of the pod: reading a Node would need rights in the whole cluster. */
    String zone() {
        return json.textAt("metadata", "labels", "topology.kubernetes.io/zone");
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
                && statuses().noneMatch(status -> status.has("state", "running"));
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
