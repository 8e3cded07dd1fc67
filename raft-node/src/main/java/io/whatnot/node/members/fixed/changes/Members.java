package io.whatnot.node.members.fixed.changes;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.members.fixed.folder.MetadataStorage;
import io.whatnot.node.members.fixed.folder.RaftMetadata;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.base.RaftMember;
import io.whatnot.node.raft.log.Voters;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.v1.RaftMessages.WhoRequest;
import io.whatnot.node.raft.v1.RaftMessages.WhoResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the names and endpoints of the members. Raft configurations contain only Raft endpoints. Names and client
 * endpoints are in the settings, but a node's settings may not list every member. The node asks each unlisted member
 * for them, and stores the answer on disk.
 *
 * <p>A node without a leader uses the same request to ask whether it is still a member, and stops if the leader says
 * no. A node that was removed while it was down must not wait for ever or become a candidate.
 */
public final class Members implements RpcProcessor<WhoRequest>, Autopilot.Peers {
    private static final Logger LOG = LoggerFactory.getLogger(Members.class);

    private static final long PAUSE_MILLIS = 250;
    private static final long ANSWER_MILLIS = 1_000;
    private static final int TIMES = 3;

    /** After this many consecutive checks without a leader, a node asks whether it is still a member. */
    private static final int LEADERLESS = 4;

    /** The maximum number of stored members that the settings do not list. Current members have priority. */
    private static final int KNOWN_MAX = 64;

    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,62}";

    /** The node that answered reported an invalid or conflicting identity. */
    static final class NotWho extends Exception {
        private static final long serialVersionUID = 1;

        NotWho(String why) {
            super(why);
        }
    }

    /** The status of this node, which other nodes can request. */
    interface Here {
        /** Whether this node is the leader and is serving. */
        boolean leads();

        /** Whether this node knows a leader, which may be itself. */
        boolean knowsLeader();

        /** Whether this node has lost its state and has not recovered it yet. */
        boolean hasLostState();

        /** Whether this node has just started, and so takes no part in elections yet. */
        boolean isQuiet();

        /** The index of the last applied entry. */
        long appliedIndex();

        /** Whether the given node is a member or is being added, as far as this node knows. */
        boolean counts(String raft);

        /** Called when the members' client endpoints change, or one becomes known. */
        void members(List<String> clients);
    }

    private final RaftMember self;
    private final Map<String, RaftMember> settings = new LinkedHashMap<>();
    private final MetadataStorage metadata;
    private final RaftRpcClient client;
    private final Scheduler scheduler;
    private final FatalError fatal;
    private final Here here;
    /** The identity problems that were already logged, so that each is logged once. */
    private final Set<String> strange = ConcurrentHashMap.newKeySet();

    private final EtcdUrls etcdUrls;

    private int leaderless;
    private int joinRounds;
    /** The sender of the last WhoRequest. It may be the only live member that a joining node knows. */
    private volatile String asker = "";

    private List<String> told = List.of();
    /** The members whose endpoints were unknown at the last check. */
    private List<String> unknown = List.of();

    private volatile boolean closed;

    public Members(
            RaftMember self,
            List<RaftMember> settings,
            MetadataStorage metadata,
            RaftRpcClient client,
            Scheduler scheduler,
            FatalError fatal,
            Here here) {
        this.self = self;
        settings.forEach(member -> this.settings.put(member.raft(), member));
        this.settings.put(self.raft(), self);
        this.metadata = metadata;
        this.client = client;
        this.scheduler = scheduler;
        this.fatal = fatal;
        this.here = here;
        this.etcdUrls = new EtcdUrls(self.raft(), this::others, this::ask, scheduler);
    }

    public EtcdUrls etcdUrls() {
        return etcdUrls;
    }

    /** Returns the sender of the last WhoRequest, or an empty list. Only members of a cluster send this request. */
    public List<String> lastAsker() {
        return Endpoints.isOne(asker) ? List.of(asker) : List.of();
    }

    /** Records a member of the cluster that this node will join. */
    public void heardOf(String raft) {
        asker = raft;
    }

    /**
     * Lets a node with an empty disk join once a member confirms that no voter has the node's endpoint. If a voter has
     * it, this node is that voter and has lost its disk, so it must not vote.
     */
    public void join(Runnable goOn) {
        if (closed) {
            return;
        }
        List<String> known = new ArrayList<>(others());
        lastAsker().stream().filter(last -> !known.contains(last)).forEach(known::add);
        List<CompletableFuture<WhoResponse>> asked =
                known.stream().map(this::ask).toList();
        CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, failure) -> scheduler.schedule(0, () -> joining(asked, goOn)));
    }

    private void joining(List<CompletableFuture<WhoResponse>> asked, Runnable goOn) {
        List<WhoResponse> answers = asked.stream()
                .filter(one -> !one.isCompletedExceptionally())
                .map(CompletableFuture::join)
                .toList();
        if (answers.stream().anyMatch(WhoResponse::getVoter)) {
            fatal.stop("the cluster already has a voter at " + self.raft()
                    + ", but this node's data folder is new or was emptied, so this node no longer knows how it"
                    + " has voted. Restore its raft-metadata; or remove the voter from the cluster, and start"
                    + " this node under a new name, with another endpoint for nodes");
        } else if (answers.isEmpty() && !asked.isEmpty()) {
            if (joinRounds++ % LEADERLESS == 0) {
                LOG.warn("no member has answered yet; asked: {}", others());
            }
            scheduler.scheduleStep(PAUSE_MILLIS, () -> join(goOn));
        } else {
            goOn.run();
        }
    }

    /** Starts periodic checks that identify unknown members and verify that this node is still a member. */
    public void begin() {
        scheduler.scheduleStep(PAUSE_MILLIS, this::look);
    }

    public void close() {
        closed = true;
        etcdUrls.close();
    }

    // ---- known members

    private Voters configuration() {
        return metadata.metadata().configuration();
    }

    /** Returns the Raft endpoints of the other members. Uses the settings until there is a configuration. */
    public List<String> others() {
        List<String> all = configuration().members();
        return (all.isEmpty() ? List.copyOf(settings.keySet()) : all)
                .stream().filter(raft -> !raft.equals(self.raft())).toList();
    }

    /** Like {@link #others}, but includes this node. */
    public List<String> all() {
        List<String> all = configuration().members();
        return all.isEmpty() ? List.copyOf(settings.keySet()) : all;
    }

    /** Returns the member with this Raft endpoint; null if unknown. */
    public @Nullable RaftMember at(String raft) {
        RaftMember member = settings.get(raft);
        if (member != null) {
            return member;
        }
        return metadata.metadata().membership().known().stream()
                .filter(known -> known.raft().equals(raft))
                .findFirst()
                .orElse(null);
    }

    /** Returns the member's name, or its endpoint if the name is unknown. */
    @Override
    public String nameOf(String raft) {
        RaftMember member = at(raft);
        return member == null ? raft : member.name();
    }

    /** Resolves a name or endpoint to a Raft endpoint; null if no known current or former member matches. */
    @Nullable
    String find(String nameOrRaft) {
        if (all().contains(nameOrRaft)) {
            return nameOrRaft;
        }
        String former = null;
        for (RaftMember member : everybody()) {
            if (member.name().equals(nameOrRaft)) {
                if (all().contains(member.raft())) {
                    return member.raft();
                }
                former = member.raft();
            }
        }
        return former;
    }

    /** All known nodes, including nodes that are not members now. */
    List<RaftMember> everybody() {
        List<RaftMember> all = new ArrayList<>(settings.values());
        metadata.metadata().membership().known().stream()
                .filter(member -> !settings.containsKey(member.raft()))
                .forEach(all::add);
        return all;
    }

    // ---- sending requests

    /** Requests a node's identity and status. Fails if the node does not answer or reports an invalid identity. */
    @Override
    public CompletableFuture<WhoResponse> ask(String raft) {
        CompletableFuture<WhoResponse> asked = new CompletableFuture<>();
        ask(raft, 1, asked);
        return asked;
    }

    /** Retries, because a node that has just restarted may be unreachable until the channel reconnects. */
    private void ask(String raft, int time, CompletableFuture<WhoResponse> asked) {
        WhoRequest request = WhoRequest.newBuilder()
                .setNode(self.raft())
                .setEtcdUrl(etcdUrls.own())
                .build();
        try {
            client.invokeAsync(
                    PeerIds.of(raft).getEndpoint(),
                    request,
                    new InvokeContext(),
                    (response, failure) -> answered(raft, time, asked, response, failure),
                    ANSWER_MILLIS);
        } catch (RemotingException e) {
            answered(raft, time, asked, null, e);
        }
    }

    private void answered(
            String raft,
            int time,
            CompletableFuture<WhoResponse> asked,
            @Nullable Object response,
            @Nullable Throwable failure) {
        if (response instanceof WhoResponse who) {
            String wrong = wrong(raft, who);
            if (wrong == null) {
                etcdUrls.heard(raft, who.getEtcdUrl());
                asked.complete(who);
            } else {
                if (strange.size() < KNOWN_MAX && strange.add(wrong)) {
                    LOG.warn("{}; ignoring it", wrong);
                }
                asked.completeExceptionally(new NotWho(wrong));
            }
        } else if (time < TIMES && !closed) {
            scheduler.schedule(PAUSE_MILLIS, () -> ask(raft, time + 1, asked));
        } else {
            asked.completeExceptionally(
                    failure == null ? new IllegalStateException(raft + " gave an invalid answer") : failure);
        }
    }

    /** The reason why the reported identity is invalid; null if it is valid. */
    private @Nullable String wrong(String raft, WhoResponse who) {
        if (!who.getRaft().equals(raft)) {
            return "the node at " + raft + " says that its endpoint for nodes is \"" + who.getRaft() + "\"";
        }
        if (!who.getName().matches(NAME) || !Endpoints.isOne(who.getClient())) {
            return "the node at " + raft + " says that its name is \"" + who.getName()
                    + "\" and its endpoint for clients \"" + who.getClient() + "\", which are not valid";
        }
        RaftMember set = settings.get(raft);
        if (set != null && !set.name().equals(who.getName())) {
            return "the node at " + raft + " says that its name is " + who.getName()
                    + ", but in this node's settings it is " + set.name();
        }
        for (RaftMember other : everybody()) {
            boolean taken = other.name().equals(who.getName()) || other.client().equals(who.getClient());
            if (taken && !other.raft().equals(raft) && all().contains(other.raft())) {
                return "the node at " + raft + " says that its name is " + who.getName()
                        + " and its endpoint for clients " + who.getClient() + ", but the member at " + other.raft()
                        + " has the name " + other.name() + " and the endpoint " + other.client()
                        + ": all members need different names and endpoints";
            }
        }
        return null;
    }

    /** Stores the name and endpoints that a member has reported. */
    void learn(WhoResponse who) {
        if (settings.containsKey(who.getRaft())) {
            return;
        }
        RaftMember member = new RaftMember(who.getName(), who.getClient(), who.getRaft());
        if (member.equals(at(member.raft()))) {
            return;
        }
        metadata.change(old -> old.withKnown(with(old.membership().known(), member)));
        LOG.info("{} has the endpoint {} for nodes and {} for clients", member.name(), member.raft(), member.client());
    }

    private List<RaftMember> with(List<RaftMember> known, RaftMember member) {
        List<RaftMember> now = new ArrayList<>(known.stream()
                .filter(other ->
                        !other.raft().equals(member.raft()) && !other.name().equals(member.name()))
                .toList());
        List<String> members = all();
        for (int i = 0; now.size() >= KNOWN_MAX && i < now.size(); ) {
            if (members.contains(now.get(i).raft())) {
                i++;
            } else {
                now.remove(i);
            }
        }
        now.add(member);
        return now;
    }

    // ---- periodic checks

    private void look() {
        if (closed) {
            return;
        }
        tellOfChanges();
        leaderless = here.knowsLeader() ? 0 : leaderless + 1;
        boolean doubts = leaderless >= LEADERLESS;
        for (String raft : others()) {
            if (doubts || at(raft) == null) {
                ask(raft).whenComplete((who, failure) -> scheduler.schedule(0, () -> heard(raft, who, failure)));
            }
        }
        if (doubts) {
            leaderless = 0;
        }
        scheduler.scheduleStep(PAUSE_MILLIS, this::look);
    }

    /** Clients replace their list of nodes by the reported one. So a list that may be outdated is reported as empty. */
    private void tellOfChanges() {
        List<String> askedBefore = unknown;
        unknown = others().stream().filter(raft -> at(raft) == null).toList();
        if (!askedBefore.containsAll(unknown)) {
            return; // new members get one pause to tell their endpoints
        }
        List<String> current = isConfigurationCurrent() ? all() : List.of();
        List<String> clients = current.stream()
                .map(this::at)
                .filter(Objects::nonNull)
                .map(RaftMember::client)
                .toList();
        if (!clients.equals(told)) {
            told = clients;
            here.members(clients);
        }
    }

    /**
     * Without a leader, a node that has just started or is a learner may have been removed long ago. A voter that has
     * had a leader keeps its list, so that clients find the other nodes while it is cut off.
     */
    private boolean isConfigurationCurrent() {
        Voters known = configuration();
        return here.knowsLeader()
                ? known.members().contains(self.raft())
                : known.all().contains(self.raft()) && !told.isEmpty();
    }

    private void heard(String raft, @Nullable WhoResponse who, @Nullable Throwable failure) {
        if (who == null) {
            LOG.debug("{} does not tell its name and endpoints: {}", raft, failure == null ? "" : failure.getMessage());
            return;
        }
        if (configuration().members().contains(raft)) {
            learn(who);
        }
        boolean out = who.getLeads()
                && !who.getMember()
                && who.getTerm() >= metadata.metadata().term();
        if (out && metadata.metadata().membership().counted() && !here.knowsLeader() && !closed) {
            fatal.stop(removed(self.name()));
        }
    }

    /** Returns the error message for a node that was removed from the cluster. */
    public static String removed(String name) {
        return name
                + " was removed from the cluster. To use this machine again, add a new node: start it with"
                + " --join, a new name, an empty data folder and another endpoint for nodes";
    }

    // ---- handling requests

    @Override
    public String interest() {
        return WhoRequest.class.getName();
    }

    @Override
    public void handleRequest(RpcContext context, WhoRequest request) {
        asker = request.getNode();
        etcdUrls.heard(request.getNode(), request.getEtcdUrl());
        RaftMetadata known = metadata.metadata();
        context.sendResponse(WhoResponse.newBuilder()
                .setName(self.name())
                .setRaft(self.raft())
                .setClient(self.client())
                .setEtcdUrl(etcdUrls.own())
                .setJoined(known.membership().joined())
                .setCounted(known.membership().counted())
                .setAmnesiac(here.hasLostState())
                .setQuiet(here.isQuiet())
                .setLeads(here.leads())
                .setMember(here.counts(request.getNode()))
                .setVoter(known.configuration().all().contains(request.getNode()))
                .addAllVoters(known.configuration().all())
                .setTerm(known.term())
                .setAppliedIndex(here.appliedIndex())
                .setLongestTtlMillis(known.longestTtlMillis())
                .setClusterId(known.clusterId())
                .build());
    }
}
