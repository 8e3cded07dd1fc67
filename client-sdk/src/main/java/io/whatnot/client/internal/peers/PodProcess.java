package io.whatnot.client.internal.peers;

import io.whatnot.client.internal.peers.KubernetesApi.Resource;
import io.whatnot.core.platform.Platform.Fate;
import io.whatnot.core.platform.Platform.Identity;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A process in a pod, and the proofs of its end: its kubelet reports that its container has ended, or all of the pod's.
 * A pod that has vanished from the API proves nothing, because anybody can delete it by force, or delete its Node.
 *
 * <p>A process can't learn which run of its container it is in: the status may still show an earlier run, and restart counts
 * can start again. So it notes a time at which it ran. The runs of a container never overlap, so any start or end after that
 * time proves its end. Both times come from the clock of the pod's machine.
 *
 * @param container empty if it is not known
 * @param ranAt a time at which the process ran, and not before any time that the status showed then
 */
record PodProcess(String namespace, String pod, String uid, String container, Instant ranAt) {
    /** Instances of other versions read this from the record. Only add to its end. The version is optional, and only for stored data. */
    private static final Pattern EVIDENCE =
            Pattern.compile("pod=([^/ ]+)/(\\S+)(?: version=\\S+)? container=(\\S*) ran=([0-9]{1,15})(?: .*)?");

    /** Describes this process. The pod must have been read in this process. */
    static PodProcess running(String namespace, Pod pod, Optional<String> named, Instant now) throws IOException {
        List<String> candidates = pod.lastingContainers();
        String container = named.orElse(candidates.size() == 1 ? candidates.get(0) : "");
        if (named.isPresent() && !pod.containers().contains(container)) {
            throw new SetupException("The pod " + pod.name() + " has no container " + container + ". Set "
                    + KubernetesOptions.CONTAINER + " to the one that runs this process, out of " + pod.containers());
        }
        if (!container.isEmpty() && !pod.isRunning(container)) {
            // Otherwise, after the clock was set back, the start of this very container could look like a later one.
            throw new IOException("The kubelet has not yet reported that the container " + container + " of the pod "
                    + pod.name() + " runs. This takes a few seconds after a start. If it lasts, check the kubelet of "
                    + pod.machine() + ", and set " + KubernetesOptions.CONTAINER
                    + " if this process runs in another container");
        }
        Instant shown = pod.lastChange(container);
        return new PodProcess(namespace, pod.name(), pod.uid(), container, now.isAfter(shown) ? now : shown);
    }

    /** Empty if the identity is not one of a pod. */
    static Optional<PodProcess> of(Identity identity) {
        Matcher matcher = EVIDENCE.matcher(identity.evidence());
        if (identity.sandbox().isEmpty() || !matcher.matches() || !KubernetesOptions.isName(matcher.group(2))) {
            return Optional.empty();
        }
        return Optional.of(new PodProcess(
                matcher.group(1),
                matcher.group(2),
                identity.sandbox(),
                matcher.group(3),
                Instant.ofEpochMilli(Long.parseLong(matcher.group(4)))));
    }

    /** Beside 0.7: it reads no evidence that lacks a version, although it ignores the value. */
    String evidence() {
        return "pod=" + namespace + "/" + pod + " version=0 container=" + container + " ran=" + ranAt.toEpochMilli();
    }

    Fate fate(KubernetesApi api) throws IOException {
        if (!namespace.equals(api.namespace())) {
            return Fate.unknown(
                    "its pod " + pod + " is in the namespace " + namespace + ", but this instance reads only "
                            + api.namespace() + ". Run all instances of a cluster in one namespace");
        }
        Json json = api.get(Resource.PODS, pod);
        if (json == null || !new Pod(json).uid().equals(uid)) {
            return Fate.unknown("its pod " + pod + " is gone, but the process may still run");
        }
        Pod current = new Pod(json);
        if (current.hasFinished()) {
            return Fate.ended("its pod " + pod + " has finished, with the phase " + current.phase());
        }
        if (!container.isEmpty() && current.lastChange(container).isAfter(ranAt)) {
            return Fate.ended(
                    "the kubelet reports that its container " + container + " in the pod " + pod + " has ended");
        }
        return Fate.unknown("its pod " + pod + " is " + (current.isTerminating() ? "Terminating" : current.phase())
                + ", and the kubelet of " + current.machine() + " has not reported the end of the process"
                + (container.isEmpty()
                        ? ". The pod has several containers: set " + KubernetesOptions.CONTAINER
                                + " to get that report sooner"
                        : ""));
    }
}
