package io.whatnot.client.internal.peers;

import io.whatnot.client.Peers;
import io.whatnot.client.internal.peers.KubernetesApi.Resource;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.ThisProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/** The instances are the pods with some labels. {@link PodProcess} has the proofs, and {@link LeaseRecord} the record. */
public final class KubernetesPeers implements Peers.Kubernetes {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String NOT_FINISHED = "status.phase!=Succeeded,status.phase!=Failed";
    private static final String NOT_IN_A_POD = "Peers.kubernetes needs a pod, but neither KUBERNETES_SERVICE_HOST nor "
            + KubernetesOptions.API + " is set. " + Instances.ON_A_LAPTOP;
    private static final Set<String> LISTED_FIELDS = Set.of("items", "metadata", "name", "status", "podIP");

    /** What tests replace. */
    record Surroundings(Network network, InstantSource clock, Duration timeout) {}

    private final String selector;
    private final KubernetesOptions options;
    private final Surroundings surroundings;
    private final ServiceAccount account;
    private final int port;
    private final Optional<URI> server;
    private final Optional<String> container;
    private final Optional<String> namespace;

    /** The UID of the own pod when it was first read. */
    private final AtomicReference<String> ownUid = new AtomicReference<>("");

    /** One for each resource, because Kubernetes refuses lists of pods while it rebuilds their cache, and still serves Leases. */
    private final Map<KubernetesApi.Resource, ApiPause> pauses = new ConcurrentHashMap<>();

    KubernetesPeers(String labels, KubernetesOptions options, Surroundings surroundings) {
        this.selector = LabelSelector.canonical(labels);
        this.options = options;
        this.surroundings = surroundings;
        this.account = new ServiceAccount(options.account());
        this.port = options.port();
        this.server = options.apiServer();
        this.container = options.name(KubernetesOptions.CONTAINER);
        this.namespace = options.name(KubernetesOptions.NAMESPACE).or(() -> namespaceOf(account));
    }

    /** See {@link Peers#kubernetes}. */
    public static Peers.Kubernetes of(String labels) {
        return new KubernetesPeers(
                labels,
                new KubernetesOptions(System.getenv()),
                new Surroundings(new SystemNetwork(), InstantSource.system(), TIMEOUT));
    }

    private static Optional<String> namespaceOf(ServiceAccount account) {
        try {
            return Optional.of(account.namespace());
        } catch (SetupException e) {
            return Optional.empty(); // an option may follow; if not, api() reports it
        }
    }

    @Override
    public Peers.Kubernetes port(int port) {
        return new KubernetesPeers(selector, options.withPort(port), surroundings);
    }

    @Override
    public Peers.Kubernetes container(String name) {
        return with(KubernetesOptions.CONTAINER, KubernetesOptions.checkedName("container", name));
    }

    @Override
    public Peers.Kubernetes pod(String name) {
        return with(KubernetesOptions.POD, KubernetesOptions.checkedName("pod", name));
    }

    @Override
    public Peers.Kubernetes namespace(String name) {
        return with(KubernetesOptions.NAMESPACE, KubernetesOptions.checkedName("namespace", name));
    }

    @Override
    public Peers.Kubernetes serviceAccount(Path folder) {
        return with(KubernetesOptions.ACCOUNT, folder.toAbsolutePath().toString());
    }

    @Override
    public Peers.Kubernetes apiServer(String url) {
        return with(
                KubernetesOptions.API,
                KubernetesOptions.checkedUrl("apiServer", url).toString());
    }

    @Override
    public Peers.Kubernetes fenceAfter(Duration time) {
        return new KubernetesPeers(selector, options.withFence(time), surroundings);
    }

    @Override
    public Optional<Duration> fencedAfter() {
        return Optional.of(options.fence());
    }

    private Peers.Kubernetes with(String variable, String value) {
        return new KubernetesPeers(selector, options.with(variable, value), surroundings);
    }

    /** Includes the namespace, because a pod of another one can get an address that is still listed here. */
    @Override
    public String service() {
        return "the pods with " + selector
                + namespace.map(name -> " in the namespace " + name).orElse("");
    }

    /** A mistake in the deployment fails the start. An API that is down does not. */
    @Override
    public String ownEndpoint() throws IOException {
        if (server.isEmpty()) {
            throw new UnknownAddressException(NOT_IN_A_POD, null);
        }
        KubernetesApi api = api();
        String reported;
        try {
            reported = ownPod(api).address();
            listedPods(api);
        } catch (SetupException e) {
            throw e;
        } catch (IOException e) {
            reported = ""; // the calls that follow report the failure, and are repeated
        }
        // After a restart of the machine, the status may still have the pod's previous address.
        for (InetAddress address : surroundings.network().ownAddresses()) {
            String endpoint = Instances.endpoint(address.getHostAddress(), port);
            if (endpointAt(reported).filter(endpoint::equals).isPresent()) {
                return endpoint;
            }
        }
        return routedEndpoint(api);
    }

    private String routedEndpoint(KubernetesApi api) throws IOException {
        Network network = surroundings.network();
        String problem =
                "Can't find the address of this instance: Kubernetes reports none that this pod has, and there is"
                        + " no route to " + api.host() + ". Set WHATNOT_ADDRESS to the pod's address and port";
        List<InetAddress> targets;
        try {
            targets = network.resolve(api.host());
        } catch (IOException e) {
            throw new UnknownAddressException(problem, e);
        }
        return targets.stream()
                .flatMap(target -> network.sourceFor(target).stream())
                .map(source -> Instances.endpoint(source.getHostAddress(), port))
                .findFirst()
                .orElseThrow(() -> new UnknownAddressException(problem, null));
    }

    @Override
    public List<String> endpoints() throws IOException {
        KubernetesApi api = api();
        String ownName = ownName();
        Set<String> endpoints = new TreeSet<>(); // with hostNetwork, an old and a new pod can have one address
        for (Pod pod : listedPods(api)) {
            Optional<String> endpoint = endpointAt(pod.address());
            if (endpoint.isPresent()) {
                endpoints.add(endpoint.get());
            } else if (pod.name().equals(ownName)) {
                endpoints.add(options.address().isPresent() ? options.address().get() : routedEndpoint(api));
            }
        }
        return List.copyOf(endpoints);
    }

    private Optional<String> endpointAt(String address) {
        return Optional.of((address.contains(":") ? "[" + address + "]" : address) + ":" + port)
                .filter(Endpoints::isOne)
                .map(Endpoints::checked);
    }

    /** The pods that may run, including those that are not ready or are terminating. The own pod is one of them. */
    private List<Pod> listedPods(KubernetesApi api) throws IOException {
        List<Pod> pods = api
                .list(Resource.PODS, Map.of("labelSelector", selector, "fieldSelector", NOT_FINISHED), LISTED_FIELDS)
                .at("items")
                .items()
                .stream()
                .map(Pod::new)
                .toList();
        if (pods.size() > Instances.COUNT_MAX) {
            throw new SetupException("There are " + pods.size() + " pods with " + selector + ", but the limit is "
                    + Instances.COUNT_MAX + ". Use labels that select only the instances of this service");
        }
        String ownName = ownName();
        if (pods.stream().noneMatch(pod -> pod.name().equals(ownName))) {
            Pod own = ownPod(api);
            throw new SetupException("This instance's pod " + ownName + " is not one of " + service()
                    + ", so the other instances can't find it. Its phase is " + own.phase() + ", and its labels are "
                    + own.labels() + ". Correct the selector, or the labels in the pod's template");
        }
        return pods;
    }

    @Override
    public Identity identify() throws IOException {
        KubernetesApi api = api();
        Pod pod = ownPod(api);
        PodProcess process = PodProcess.running(
                api.namespace(), pod, container, surroundings.clock().instant());
        // With hostNetwork the machine owns the ports. Two processes of one pod still can't both have one.
        return new Identity(pod.uid(), process.evidence(), pod.machine(), zoneOf(pod, api));
    }

    /** The right to read Nodes is optional, because it needs a role in the whole cluster. */
    private static String zoneOf(Pod pod, KubernetesApi api) throws IOException {
        if (!pod.zone().isEmpty() || !KubernetesOptions.isName(pod.machine())) {
            return pod.zone();
        }
        try {
            Json node = api.get(Resource.NODES, pod.machine());
            return node == null ? "" : node.textAt("metadata", "labels", Pod.ZONE);
        } catch (IOException e) {
            return "";
        }
    }

    @Override
    public Replacement replacement() throws IOException {
        Pod pod = ownPod(api());
        List<String> containers = pod.lastingContainers();
        return new Replacement(
                pod.gracePeriod(container.orElse(containers.isEmpty() ? "" : containers.get(0))),
                pod.lacksReadinessProbe()
                        ? List.of("The pod " + pod.name() + " has no readiness probe, so an update can stop all old"
                                + " instances before a new one has the data. Add a probe that asks readiness(); with"
                                + " Spring Boot, that is /actuator/health/readiness.")
                        : List.of());
    }

    @Override
    public Fate fateOf(Identity process) throws IOException {
        Optional<PodProcess> known = PodProcess.of(process);
        if (known.isEmpty()) {
            return Fate.unknown("it has not named a pod. Use Peers.kubernetes in all instances of the cluster");
        }
        return known.get().fate(api());
    }

    @Override
    public Optional<RecordStore> recordOf(String cluster) {
        return Optional.of(new LeaseRecord(this::api, cluster, service()));
    }

    private Pod ownPod(KubernetesApi api) throws IOException {
        String name = ownName();
        Json json = api.get(Resource.PODS, name);
        if (json == null) {
            throw new SetupException("There is no pod " + name + " in the namespace " + api.namespace()
                    + ". If this instance's pod was deleted, stop this process. Otherwise check the namespace, and set"
                    + " POD_NAME from the field metadata.name: with hostNetwork, the host name is not the pod's");
        }
        Pod pod = new Pod(json);
        Json issuedFor = account.podOfToken();
        ownUid.compareAndSet("", issuedFor.textAt("name").equals(name) ? issuedFor.textAt("uid") : pod.uid());
        if (!pod.uid().equals(ownUid.get())) {
            throw new SetupException("This instance's pod " + name + " was deleted, and another pod has its name."
                    + " Stop this process");
        }
        return pod;
    }

    private String ownName() throws SetupException {
        String issuedFor = account.podOfToken().textAt("name");
        String name = options.variable(KubernetesOptions.POD)
                .or(() -> Optional.of(issuedFor).filter(text -> !text.isEmpty()))
                .or(() -> options.variable("POD_NAME"))
                .or(() -> options.variable("HOSTNAME"))
                .orElseGet(ThisProcess::host);
        if (!KubernetesOptions.isName(name)) {
            throw new SetupException(
                    "\"" + name + "\" is not the name of a pod. Set POD_NAME from the field metadata.name,"
                            + " and check " + KubernetesOptions.POD + " if it is set");
        }
        return name;
    }

    private KubernetesApi api() throws SetupException {
        if (server.isEmpty()) {
            throw new SetupException(NOT_IN_A_POD);
        }
        String name = namespace.isPresent() ? namespace.get() : account.namespace();
        return new KubernetesApi(
                server.get(),
                account,
                name,
                surroundings.clock(),
                surroundings.timeout(),
                resource -> pauses.computeIfAbsent(resource, _ -> new ApiPause(surroundings.clock())));
    }

    @Override
    public String toString() {
        return service();
    }
}
