package io.whatnot.node.port.etcd;

import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.port.EtcdMember;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The table of all methods of etcd's API, for one node. */
public final class EtcdMethods {
    /** The version of etcd that a node reports. It has no suffix, because clients parse each part as a number. */
    public static final String VERSION = "3.6.0";

    /**
     * What the methods need of their node.
     *
     * @param members the current members, including this node
     * @param reads encodes large replies
     */
    public record Node(
            String cluster,
            String name,
            KeyService keys,
            Gatekeeper gatekeeper,
            Supplier<List<EtcdMember>> members,
            Scheduler scheduler,
            Executor reads) {}

    private final List<EtcdMethod<?>> all;

    public EtcdMethods(Node node) {
        this(node, HeapBudget.own());
    }

    EtcdMethods(Node node, HeapBudget heap) {
        KeyService keys = node.keys();
        Headers headers = new Headers(node.cluster(), node.name(), keys::term);
        Replies replies = new Replies(headers, new LargeReplies(heap.unreadBytes(), node.scheduler(), node.reads()));
        Queues queues = new Queues(keys, node.scheduler());
        this.all = Stream.of(
                        new KvMethods(keys, replies).all(),
                        List.<EtcdMethod<?>>of(WatchCall.method(keys, headers)),
                        new LeaseMethods(keys, headers, replies).all(),
                        new LockMethods(queues, headers).all(),
                        new ElectionMethods(queues, headers).all(),
                        new ClusterMethods(keys, headers, node.members(), node.gatekeeper()).all(),
                        new AuthMethods(keys, headers, node.gatekeeper()).all(),
                        HealthMethods.all(),
                        RefusedMethods.all())
                .flatMap(List::stream)
                .toList();
    }

    public List<EtcdMethod<?>> all() {
        return all;
    }
}
