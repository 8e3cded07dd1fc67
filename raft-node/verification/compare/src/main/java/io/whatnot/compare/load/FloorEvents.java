package io.whatnot.compare.load;

import io.whatnot.compare.clients.Connections;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The floor of an event's time: a request goes to the leader, on to a follower, and from there as one byte to the thread that sent it. */
public final class FloorEvents {
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(FloorLoad.REQUEST_BYTES);
    private final SocketChannel leader;
    private final SocketChannel follower;
    private boolean isAnswerDue;

    private FloorEvents(SocketChannel leader, SocketChannel follower) {
        this.leader = leader;
        this.follower = follower;
    }

    /** The first address is the leader's. */
    public static Load latency(List<String> addresses, Connections connections) throws IOException {
        FloorEvents floor = new FloorEvents(
                FloorLoad.connect(addresses.get(0), connections), FloorLoad.connect(addresses.get(1), connections));
        floor.receive(floor.follower); // it has accepted the watcher
        Load latency = Latency.of(floor::pause, floor::event);
        return length -> {
            double micros = latency.turn(length);
            floor.pause(); // a client leaves only when it has all its answers
            return micros;
        };
    }

    private void pause() throws IOException, InterruptedException {
        if (isAnswerDue) {
            receive(leader);
            isAnswerDue = false;
        }
        TimeUnit.MILLISECONDS.sleep(ElementLoads.MILLIS_BETWEEN_EVENTS);
    }

    private void event() throws IOException {
        FloorLoad.send(leader, buffer, FloorLoad.REQUEST_BYTES);
        isAnswerDue = true;
        receive(follower);
    }

    private void receive(SocketChannel from) throws IOException {
        if (from.read(buffer.clear().limit(1)) < 0) {
            throw new IOException("A node has ended.");
        }
    }
}
