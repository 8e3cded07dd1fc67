package io.whatnot.node.port.etcd.connection;

import io.whatnot.core.grpc.Code;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.call.EtcdMethod.Shape;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the calls that have ended, by method and status code. */
public final class Outcomes {
    /** How calls of a method have ended. */
    public record Outcome(String method, Shape shape, Code code) {}

    private final Map<Outcome, LongAdder> counts = new ConcurrentHashMap<>();

    void count(EtcdMethod<?> method, Code code) {
        counts.computeIfAbsent(new Outcome(method.name(), method.shape(), code), first -> new LongAdder())
                .increment();
    }

    /** The outcomes that have occurred, with their numbers. */
    public List<Map.Entry<Outcome, Long>> all() {
        return counts.entrySet().stream()
                .map(each -> Map.entry(each.getKey(), each.getValue().sum()))
                .sorted(Map.Entry.comparingByKey(
                        Comparator.comparing(Outcome::method).thenComparing(Outcome::code)))
                .toList();
    }
}
