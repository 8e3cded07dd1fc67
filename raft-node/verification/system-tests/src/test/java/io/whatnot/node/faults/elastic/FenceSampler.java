package io.whatnot.node.faults.elastic;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.raft.v1.ElasticMessages.StoredRecord;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Shows the record and the faults of one round to a {@link FenceExpiry}, ten times a second. Without a fence it does nothing. */
final class FenceSampler implements AutoCloseable {
    private final Stage stage;
    private final FenceExpiry expiry = new FenceExpiry(InstanceProcess.FENCE, System.nanoTime());
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    /** By process, because a later instance may have the address of a dead voter. */
    private final Map<Long, String> voterNames = new HashMap<>();

    FenceSampler(Stage stage) {
        this.stage = stage;
        if (stage.plan().hasFence()) {
            sample();
            timer.scheduleWithFixedDelay(this::sample, 100, 100, TimeUnit.MILLISECONDS);
        }
    }

    synchronized boolean allowsLoss() {
        return expiry.allowsLoss();
    }

    private synchronized void sample() {
        try {
            StoredRecord record = stage.fleet().record();
            List<String> voters = record.getVotersList().stream()
                    .map(voter -> voterNames.computeIfAbsent(
                            voter.getProcess(),
                            process -> nameAt(voter.getMember().getEndpoint())))
                    .toList();
            Map<String, String> addresses = stage.fleet().running().stream()
                    .filter(instance -> !instance.isPaused())
                    .collect(Collectors.toMap(FaultyInstance::toString, FaultyInstance::address));
            UnaryOperator<String> address = name -> Objects.requireNonNull(addresses.get(name));
            expiry.add(
                    System.nanoTime(),
                    new FenceExpiry.Sample(
                            record.getSerial(),
                            voters,
                            addresses.keySet(),
                            Maps.filterValues(addresses, stage.fleet()::reachesRecord)
                                    .keySet(),
                            (one, other) -> stage.network().connects(address.apply(one), address.apply(other))));
        } catch (IOException | RuntimeException e) {
            stage.violated().accept("the test can read the record", e.toString());
            timer.shutdown();
        }
    }

    private String nameAt(String endpoint) {
        String host = Endpoints.host(endpoint);
        return stage.fleet().running().stream()
                .filter(instance -> instance.address().equals(host))
                .map(FaultyInstance::toString)
                .findAny()
                .orElse("ended");
    }

    @Override
    public void close() {
        timer.shutdown();
        Uninterruptibles.awaitTerminationUninterruptibly(timer);
    }
}
