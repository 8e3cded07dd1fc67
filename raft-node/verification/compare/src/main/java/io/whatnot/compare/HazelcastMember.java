package io.whatnot.compare;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.cp.CPSubsystem;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** One of Hazelcast's three CP members. It talks only to the addresses that it is given. */
public final class HazelcastMember {
    private HazelcastMember() {}

    /** The arguments are a file to create when the cluster works, this member's address, and the addresses of all, with commas. */
    public static void main(String[] args) throws Exception {
        start(args[1], List.of(args[2].split(","))).getAtomicLong("started").get();
        Files.createFile(Path.of(args[0]));
    }

    public static CPSubsystem start(String endpoint, List<String> members) {
        URI address = URI.create("//" + endpoint);
        Config config = new Config();
        config.setProperty("hazelcast.logging.type", "slf4j");
        config.setProperty("hazelcast.phone.home.enabled", "false");
        config.setProperty("hazelcast.socket.bind.any", "false");
        config.setProperty("hazelcast.wait.seconds.before.join", "0");
        config.getNetworkConfig().setPort(address.getPort()).setPortAutoIncrement(false);
        config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface(address.getHost());
        JoinConfig join = config.getNetworkConfig().getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true).setMembers(members);
        config.getCPSubsystemConfig().setCPMemberCount(members.size());
        // With the default of 100, the leader would refuse many requests of 256 workers, and they would repeat them
        // after a pause.
        config.getCPSubsystemConfig().getRaftAlgorithmConfig().setUncommittedEntryCountToRejectNewAppends(1_000);
        return Hazelcast.newHazelcastInstance(config).getCPSubsystem();
    }
}
