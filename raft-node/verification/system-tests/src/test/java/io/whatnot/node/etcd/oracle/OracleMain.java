package io.whatnot.node.etcd.oracle;

import com.google.common.base.Splitter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.StatusRequest;
import io.whatnot.node.port.etcd.v3.StatusResponse;
import java.net.URI;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** The program of {@code scripts/checks/etcd}. The exit code is 1 at the first difference. */
final class OracleMain {
    private static final long REQUESTS_BETWEEN_REPORTS = 50_000;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Tally tally = new Tally();
    private final long started = System.nanoTime();

    private OracleMain() {}

    /**
     * The arguments are the seed, the number of requests, etcd's URL, the etcd URLs of Whatnot's nodes, and their native endpoints.
     */
    public static void main(String[] arguments) {
        long seed = Long.parseLong(arguments[0]);
        OracleMain main = new OracleMain();
        try (Server etcd = Server.at(URI.create(arguments[2]), main.loop);
                Server whatnot = main.followerOf(Splitter.on(',').splitToList(arguments[3]))) {
            main.run(new Rounds(seed, etcd, whatnot, main.tally), Long.parseLong(arguments[1]), arguments[4]);
            System.out.println(main.tally.details());
            System.out.println("Seed " + seed + ": no difference in " + main.progress() + ".");
        } catch (Difference difference) {
            System.out.println("Seed " + seed + ": a difference after " + main.progress()
                    + ". All revisions are in etcd's numbers.");
            System.out.println(difference.getMessage());
            System.exit(1);
        } catch (InterruptedException | RuntimeException e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    /** The last third has native commands. */
    private void run(Rounds rounds, long requests, String endpoints) throws InterruptedException {
        playUntil(requests * 2 / 3, rounds, null);
        try (NativeCommands natives = rounds.connectNatively(endpoints)) {
            playUntil(requests, rounds, natives);
        }
    }

    private void playUntil(long requests, Rounds rounds, @Nullable NativeCommands natives) throws InterruptedException {
        do {
            long reports = tally.requests() / REQUESTS_BETWEEN_REPORTS;
            rounds.play(natives);
            if (tally.requests() / REQUESTS_BETWEEN_REPORTS > reports) {
                System.out.println(progress());
            }
        } while (tally.requests() < requests);
    }

    private String progress() {
        return tally + ", " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - started) + " s";
    }

    /** A follower has the longer way, and answers a write before it has applied it. Waits until the node serves keys. */
    private Server followerOf(List<String> urls) throws InterruptedException {
        Server server = Server.at(URI.create(urls.get(0)), loop);
        Request read = Request.grpc(Method.RANGE, RangeRequest.newBuilder().setKey(Span.ZERO));
        Awaitility.await(urls.get(0) + " serves keys")
                .atMost(Server.PATIENCE)
                .until(() -> Server.await(server.call(read)), answer -> answer instanceof Answer.Reply);
        if (urls.size() > 1
                && Server.await(server.call(Request.grpc(Method.STATUS, StatusRequest.newBuilder())))
                        instanceof Answer.Reply reply
                && reply.message() instanceof StatusResponse status
                && status.getLeader() == status.getHeader().getMemberId()) {
            server.close();
            return followerOf(urls.subList(1, urls.size()));
        }
        return server;
    }
}
