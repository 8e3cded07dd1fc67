package io.whatnot.core.wire.plain;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import java.util.function.BiConsumer;

/** Chooses where the buffers of a gRPC connection come from. */
public final class Allocators {
    private Allocators() {}

    /**
     * Sets Netty's default allocator instead of gRPC's own pool, which grows in steps of 2 MiB and keeps them. If the default is such a
     * pool too, as in a server, gRPC's stays, because its steps are smaller.
     */
    public static void configure(BiConsumer<ChannelOption<ByteBufAllocator>, ByteBufAllocator> setOption) {
        if (!(ByteBufAllocator.DEFAULT instanceof PooledByteBufAllocator)) {
            setOption.accept(ChannelOption.ALLOCATOR, ByteBufAllocator.DEFAULT);
        }
    }
}
