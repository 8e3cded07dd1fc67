package io.whatnot.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Codec;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Topic;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Value;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class TopicTest {
    private static final String GAP = "gap";

    private final LocalCluster cluster = new LocalCluster();
    private final NamespaceManager subscriber = cluster.client("subscriber");
    private final NamespaceManager publisher = cluster.client("publisher");
    private final Topic<String> news = topicOf(publisher);

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private static Topic<String> topicOf(NamespaceManager client) {
        return client.namespace("shop").topic("/news", Codec.text());
    }

    private static BlockingQueue<String> subscribe(NamespaceManager client) throws InterruptedException {
        BlockingQueue<String> got = new LinkedBlockingQueue<>();
        topicOf(client).subscribe(got::add, () -> got.add(GAP));
        return got;
    }

    /** Lets time pass, so that clients connect again. */
    private List<String> take(int count, BlockingQueue<String> from) throws InterruptedException {
        List<String> taken = new ArrayList<>();
        while (taken.size() < count) {
            String next = from.poll(20, TimeUnit.MILLISECONDS);
            if (next == null) {
                cluster.pass(Duration.ofMillis(100));
            } else {
                taken.add(next);
            }
        }
        return taken;
    }

    @Test
    void allSubscribersGetEachMessageOnceAndInOneOrder() throws InterruptedException {
        BlockingQueue<String> other = subscribe(subscriber);
        BlockingQueue<String> own = subscribe(publisher);
        List<String> sent =
                IntStream.range(0, 200).mapToObj(number -> "m" + number / 2).toList();
        IntStream.range(0, 200)
                .parallel()
                .forEach(number -> topicOf(number % 2 == 0 ? publisher : subscriber)
                        .publishAsync(sent.get(number))
                        .join());
        news.publish("");

        List<String> got = take(201, other);
        assertThat(got).isEqualTo(take(201, own)).endsWith("");
        assertThat(got.subList(0, 200)).containsExactlyInAnyOrderElementsOf(sent);
    }

    @Test
    void nothingIsStoredAndTopicsBelowAreOthers() throws InterruptedException {
        news.publish("early");
        BlockingQueue<String> got = subscribe(subscriber);
        publisher.namespace("shop").topic("/news/sport").publish(Value.of("below"));
        news.publish("late");

        assertThat(take(1, got)).containsExactly("late");
        cluster.pass(Duration.ofSeconds(2));
        assertThat(publisher.namespace("shop").get("/news")).isEmpty();
    }

    @Test
    void topicsThatComeAndGoLeaveTheNamespaceAsItWas() throws InterruptedException {
        Namespace shop = publisher.namespace("shop");
        shop.register("/users/0");
        List<ElementView> before = shop.subtree("/");
        for (int batch = 0; batch < Integer.getInteger("topics", 4_000) / 1_000; batch++) {
            int first = batch * 500;
            IntStream.range(0, 1_000)
                    .mapToObj(number -> shop.topic("/users/" + (first + number / 2) + "/orders/" + number % 2)
                            .publishAsync(Value.NONE))
                    .toList()
                    .forEach(CompletableFuture::join);
            cluster.pass(Duration.ofMillis(400));
        }
        cluster.pass(Duration.ofSeconds(2));

        assertThat(shop.subtree("/")).isEqualTo(before);
    }

    @Test
    void aShortOutageLosesNothingAndALossOfMemoryIsAGap() throws InterruptedException {
        BlockingQueue<String> got = subscribe(subscriber);
        cluster.partition(subscriber);
        news.publish("kept");
        cluster.heal(subscriber);
        assertThat(take(1, got)).containsExactly("kept");

        cluster.partition(subscriber);
        news.publish("lost");
        cluster.loseMemory();
        cluster.heal(subscriber);
        cluster.pass(Duration.ofSeconds(20));
        assertThat(take(1, got)).containsExactly(GAP);
        news.publish("after");
        assertThat(take(1, got)).containsExactly("after");
    }

    @Test
    void anUnreadableMessageIsAGap() throws InterruptedException {
        BlockingQueue<String> got = new LinkedBlockingQueue<>();
        Codec<Integer> numbers = Codec.of(
                "text/plain",
                number -> new byte[0],
                bytes -> Integer.valueOf(new String(bytes, StandardCharsets.UTF_8)));
        subscriber
                .namespace("shop")
                .topic("/news", numbers)
                .subscribe(number -> got.add("#" + number), () -> got.add(GAP));
        news.publish("one");
        news.publish("2");

        assertThat(take(2, got)).containsExactly(GAP, "#2");
    }
}
