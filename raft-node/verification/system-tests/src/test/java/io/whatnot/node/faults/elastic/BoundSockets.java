package io.whatnot.node.faults.elastic;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;

/**
 * Lets all connections of a JVM come from one address, by which {@link ElasticNetwork} knows the process. Otherwise all
 * connections on loopback come from 127.0.0.1. The JDK loads this class by its name.
 */
public final class BoundSockets extends SelectorProvider {
    private static final String ADDRESS = "faults.address";

    private final SelectorProvider real;

    public BoundSockets() throws ReflectiveOperationException {
        real = (SelectorProvider) Class.forName("sun.nio.ch.DefaultSelectorProvider")
                .getMethod("get")
                .invoke(null);
    }

    /** The flags of a JVM that connects from this address. */
    static List<String> flags(String address) {
        return List.of(
                "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
                "-Djava.nio.channels.spi.SelectorProvider=" + BoundSockets.class.getName(),
                "-Dio.netty.transport.noNative=true", // Netty's native sockets don't come from a provider
                "-D" + ADDRESS + "=" + address);
    }

    @Override
    public SocketChannel openSocketChannel() throws IOException {
        return real.openSocketChannel().bind(new InetSocketAddress(System.getProperty(ADDRESS), 0));
    }

    @Override
    public ServerSocketChannel openServerSocketChannel() throws IOException {
        return real.openServerSocketChannel();
    }

    @Override
    public DatagramChannel openDatagramChannel() throws IOException {
        return real.openDatagramChannel();
    }

    @Override
    public DatagramChannel openDatagramChannel(ProtocolFamily family) throws IOException {
        return real.openDatagramChannel(family);
    }

    @Override
    public java.nio.channels.Pipe openPipe() throws IOException {
        return real.openPipe();
    }

    @Override
    public AbstractSelector openSelector() throws IOException {
        return real.openSelector();
    }
}
