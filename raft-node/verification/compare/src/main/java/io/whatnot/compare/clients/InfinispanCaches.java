package io.whatnot.compare.clients;

import io.whatnot.compare.Hosts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntToLongFunction;
import org.infinispan.Cache;
import org.infinispan.configuration.cache.CacheMode;
import org.infinispan.configuration.cache.ConfigurationBuilder;
import org.infinispan.configuration.global.GlobalConfigurationBuilder;
import org.infinispan.manager.DefaultCacheManager;
import org.infinispan.remoting.transport.jgroups.JGroupsTransport;

/** Embedded Infinispan, with synchronous invalidation over TCP, and with its call for values that come from a database. */
public final class InfinispanCaches implements SharedCache.Factory {
    /** With JGroups' virtual threads, twelve instances on two cores hang when they are closed. */
    @SuppressWarnings("InlineFormatString")
    private static final String STACK = """
            <config xmlns="urn:org:jgroups">
              <TCP bind_addr="%s" bind_port="%d" port_range="0" tcp_nodelay="true" diag.enabled="false" use_vthreads="false"/>
              <TCPPING initial_hosts="%s[%d]" port_range="0"/>
              <pbcast.NAKACK2 use_mcast_xmit="false"/><UNICAST3/><pbcast.STABLE/>
              <pbcast.GMS join_timeout="1000" print_local_addr="false"/><FRAG4/>
            </config>""";

    private final Connections connections;
    private int firstPort;

    public InfinispanCaches(Connections connections) {
        this.connections = connections;
    }

    @Override
    public SharedCache open(int instance, IntToLongFunction loader) throws Exception {
        int port = freePort();
        firstPort = instance == 0 ? port : firstPort;
        return open(instance, Hosts.LOOPBACK, port, firstPort, loader);
    }

    /** Each instance joins after the one before it. Infinispan silently uses multicast if it ignores a stack, so this checks the address. */
    public SharedCache open(int instance, Hosts hosts, int port, int portOfFirst, IntToLongFunction loader)
            throws IOException {
        String host = hosts.address(instance);
        Path stack = Files.writeString(
                Files.createTempFile("stack", ".xml"), STACK.formatted(host, port, hosts.address(0), portOfFirst));
        GlobalConfigurationBuilder global = GlobalConfigurationBuilder.defaultClusteredBuilder();
        global.transport().addProperty(JGroupsTransport.CONFIGURATION_FILE, stack.toString());
        DefaultCacheManager manager = connections.add(new DefaultCacheManager(global.build()));
        Files.delete(stack);
        if (!manager.getPhysicalAddresses().contains(host + ":" + port)
                || manager.getMembers().size() != instance + 1) {
            throw new IllegalStateException("Infinispan has not formed one cluster: " + manager.getPhysicalAddresses()
                    + " has the members " + manager.getMembers());
        }
        manager.defineConfiguration(
                "cache",
                new ConfigurationBuilder()
                        .clustering()
                        .cacheMode(CacheMode.INVALIDATION_SYNC)
                        .build());
        Cache<Integer, Long> cache = manager.getCache("cache");
        return SharedCache.aside(cache, loader, cache::putForExternalRead, cache::remove);
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
