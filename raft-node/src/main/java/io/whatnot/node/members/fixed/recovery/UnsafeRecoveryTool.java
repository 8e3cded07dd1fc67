package io.whatnot.node.members.fixed.recovery;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import io.whatnot.node.members.fixed.folder.MetadataFile;
import io.whatnot.node.net.NodeTransport;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftNodeOptions;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.v1.RaftMessages.ForceRequest;
import io.whatnot.node.raft.v1.RaftMessages.ForceResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets an operator form a new quorum when some voters are dead for good, and so many others have lost their state that the
 * remaining ones can't elect a leader. All remaining voters must run and answer; the dead voters must not answer.
 */
public final class UnsafeRecoveryTool {
    private static final Logger LOG = LoggerFactory.getLogger(UnsafeRecoveryTool.class);

    private static final long ANSWER_MILLIS = 5_000;

    /** What the operator must read and confirm. */
    public static final String WARNING =
            "A new quorum without the dead voters may lose acknowledged changes: everything that only"
                    + " the dead voters had is lost for good. The dead voters must never come back; wipe their"
                    + " disks. A new epoch begins. Until the longest ttl of a session has passed, only"
                    + " clients that reclaim their leases can lock or write. If you can restart one of the dead"
                    + " voters with its raft-metadata, do that instead. Don't stop a remaining node whose log is"
                    + " in memory. If you don't need the data, start all nodes with --fresh.";

    private UnsafeRecoveryTool() {}

    /**
     * Makes the remaining voters form a new quorum without the dead ones.
     *
     * @param through the Raft endpoint of one of the remaining voters
     * @param without the names or Raft endpoints of the dead voters. A new member may not have learnt all names
     * @param transport how connections between nodes are secured
     * @return the names of the remaining voters
     * @throws IOException if this is impossible or not needed; the message says what to do
     */
    public static List<String> run(String cluster, String through, List<String> without, NodeTransport transport)
            throws IOException {
        return withClient(cluster, transport, client -> run(client, through, without));
    }

    /** Whether a node answers at this Raft endpoint. */
    public static boolean answers(String cluster, String endpoint, NodeTransport transport) throws IOException {
        return withClient(cluster, transport, client -> {
            try {
                send(client, endpoint, ForceRequest.getDefaultInstance());
                return true;
            } catch (RemotingException e) {
                LOG.debug("{} does not answer: {}", endpoint, e.getMessage());
                return false;
            }
        });
    }

    /** Whether a node has run with this data folder. */
    public static boolean hasMetadata(Path folder) {
        return Files.exists(new MetadataFile(folder).path());
    }

    private interface Calls<T> {
        T make(RaftRpcClient client) throws IOException, InterruptedException;
    }

    private static <T> T withClient(String cluster, NodeTransport transport, Calls<T> calls) throws IOException {
        RaftRpcClient client = new RaftRpcClient();
        client.configure(new RaftNodeOptions(cluster, "an operator", null, false).with(transport.toNodes()));
        try {
            return calls.make(client);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            client.shutdown();
        }
    }

    private static List<String> run(RaftRpcClient client, String through, List<String> without)
            throws IOException, InterruptedException {
        ForceResponse first;
        try {
            first = send(client, through, ForceRequest.getDefaultInstance());
        } catch (RemotingException e) {
            throw new IOException("the node at " + through + " does not answer: " + e.getMessage()
                    + ". If it is stopped, run this command on its machine, with its data folder");
        }
        Map<String, String> names = new LinkedHashMap<>(voters(first));
        for (String voter : List.copyOf(names.keySet())) {
            try {
                // An earlier run may not have reached every node. The nodes that it missed still know more voters.
                voters(send(client, voter, ForceRequest.getDefaultInstance())).forEach(names::putIfAbsent);
            } catch (RemotingException e) {
                LOG.debug("{} does not answer: {}", voter, e.getMessage());
            }
        }
        for (String dead : without) {
            if (!names.containsValue(dead) && !names.containsKey(dead)) {
                throw new IOException("\"" + dead + "\" is not a voter; the voters are " + names.values()
                        + ". Name each as in this list, or by its endpoint for nodes");
            }
        }
        Map<String, ForceResponse> left = new LinkedHashMap<>();
        for (Map.Entry<String, String> voter : names.entrySet()) {
            boolean dead = without.contains(voter.getValue()) || without.contains(voter.getKey());
            try {
                ForceResponse answer = send(client, voter.getKey(), ForceRequest.getDefaultInstance());
                if (dead) {
                    throw new IOException(voter.getValue()
                            + " answers, so it is not dead; remove it from --force-new-quorum-without");
                }
                left.put(voter.getKey(), answer);
            } catch (RemotingException e) {
                if (!dead) {
                    throw new IOException(voter.getValue() + " does not answer: " + e.getMessage()
                            + ". All remaining voters must run. Start it, or add it to --force-new-quorum-without");
                }
            }
        }
        if (left.isEmpty()) { // the node that answers is a learner, and becomes the only voter
            left.put(through, first);
            names.put(through, first.getName());
        }
        for (ForceResponse answer : left.values()) {
            if (answer.getLed()) {
                throw new IOException(
                        answer.getName() + " has a leader, so a new quorum is not needed; use whatnot member");
            }
        }
        return tell(client, left, names);
    }

    /** The names of the voters, by Raft endpoint. */
    private static Map<String, String> voters(ForceResponse answer) {
        Map<String, String> names = new LinkedHashMap<>();
        for (int i = 0; i < answer.getConfigurationCount() && i < answer.getNamesCount(); i++) {
            names.put(answer.getConfiguration(i), answer.getNames(i));
        }
        return names;
    }

    private static List<String> tell(RaftRpcClient client, Map<String, ForceResponse> left, Map<String, String> names)
            throws IOException, InterruptedException {
        // Newer than any configuration that the voters know, and older than any that a leader will append.
        long term =
                left.values().stream().mapToLong(ForceResponse::getTerm).max().orElseThrow();
        long index = left.values().stream()
                .mapToLong(ForceResponse::getConfigurationIndex)
                .max()
                .orElseThrow();
        ForceRequest request = ForceRequest.newBuilder()
                .addAllVoters(left.keySet())
                .setConfigurationTerm(term)
                .setConfigurationIndex(index + 1)
                .build();
        List<String> problems = new ArrayList<>();
        for (String voter : left.keySet()) {
            try {
                String problem = send(client, voter, request).getProblem();
                if (!problem.isEmpty()) {
                    problems.add(names.get(voter) + ": " + problem);
                }
            } catch (RemotingException e) {
                problems.add(names.get(voter) + ": " + e.getMessage());
            }
        }
        if (!problems.isEmpty()) {
            throw new IOException(
                    "some of the remaining voters did not get the command. Correct the problems, and run it"
                            + " again: " + problems);
        }
        return left.keySet().stream()
                .map(names::get)
                .sorted(Comparator.nullsLast(Comparator.naturalOrder()))
                .toList();
    }

    private static ForceResponse send(RaftRpcClient client, String to, ForceRequest request)
            throws RemotingException, InterruptedException {
        Object answer = client.invokeSync(PeerIds.of(to).getEndpoint(), request, new InvokeContext(), ANSWER_MILLIS);
        if (answer instanceof ForceResponse response) {
            return response;
        }
        throw new RemotingException("the answer has an unexpected type");
    }
}
