package io.whatnot.node.etcd.oracle;

import io.netty.channel.EventLoopGroup;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The clients of one server. */
record Server(GrpcClient grpc, JsonClient json) implements AutoCloseable {
    /** Only ends a run that hangs. */
    static final Duration PATIENCE = Duration.ofSeconds(60);

    static Server at(URI url, EventLoopGroup loop) {
        return new Server(new GrpcClient(url, loop), new JsonClient(url, loop));
    }

    CompletableFuture<Answer> call(Request request) {
        return request.json() == null ? grpc.call(request) : json.call(request);
    }

    static Answer await(CompletableFuture<Answer> answer) throws InterruptedException {
        try {
            return answer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return new Answer.Broken(e.toString());
        }
    }

    @Override
    public void close() {
        grpc.close();
    }
}
