package io.whatnot.node.port.etcd.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;

/**
 * Measures whether a client reads its socket. It also closes the connection of a client that goes on sending while it
 * reads nothing: the refusals of its calls would pile up, and no open call accounts for these.
 */
final class Output extends ChannelDuplexHandler {
    /** A client that reads less in a second counts as not reading. */
    private static final long READING_BYTES_MIN = 32 << 10;

    /** Netty counts a buffer as unsent until its last byte has left, so a large one would hide that the client reads. */
    private static final int PIECE_BYTES = 64 << 10;

    private static final long UNHEEDED_BYTES_MAX = 16 << 20;

    private final Connection connection;
    private long writtenBytes;
    private long leftBytesAtLastTick;

    /** What has arrived since the socket became full. */
    private long unheededBytes;

    /** The unsent output at the first of these bytes. It may be a large reply, which its call accounts for. */
    private long unsentBytesBefore;

    Output(Connection connection) {
        this.connection = connection;
    }

    /** Call it once a second. */
    boolean hasReadSinceLastTick(Channel channel) {
        long leftBytes = writtenBytes - channel.bytesBeforeWritable();
        boolean hasRead = leftBytes - leftBytesAtLastTick >= READING_BYTES_MIN;
        leftBytesAtLastTick = leftBytes;
        return hasRead;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            writtenBytes += bytes.readableBytes();
            while (bytes.readableBytes() > PIECE_BYTES) {
                context.write(bytes.readRetainedSlice(PIECE_BYTES));
            }
        }
        context.write(message, promise);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!context.channel().isWritable() && message instanceof ByteBuf bytes) {
            if (unheededBytes == 0) {
                unsentBytesBefore = context.channel().bytesBeforeWritable();
            }
            unheededBytes += bytes.readableBytes();
        }
        context.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
        long grownBytes = context.channel().bytesBeforeWritable() - unsentBytesBefore;
        if (unheededBytes > 0 && context.channel().isActive() && unheededBytes + grownBytes > UNHEEDED_BYTES_MAX) {
            connection.cutOff("it sends requests and does not read the replies");
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        unheededBytes = 0;
        context.fireChannelWritabilityChanged();
    }
}
