package io.whatnot.node.members.fixed.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.VirtualScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class EtcdUrlsTest {
    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final List<String> others = new ArrayList<>(List.of("b:1", "c:1"));
    private final List<String> asked = new ArrayList<>();
    private final EtcdUrls urls = new EtcdUrls("a:1", () -> others, asked::add, scheduler);

    @Test
    void aNodeWithoutThePortAsksNobody() {
        urls.heard("b:1", "http://b:2379");

        assertThat(scheduler.pending()).isZero();
        assertThat(urls.of("b:1")).isEmpty();
    }

    @Test
    void silentMembersAreAskedSoonAndTheOthersRarely() {
        urls.advertise("http://a:2379");
        urls.heard("b:1", ""); // as a node without a port for etcd answers

        scheduler.pass(EtcdUrls.FIRST_PAUSE_MILLIS);
        assertThat(asked).containsExactly("c:1", "c:1");

        urls.heard("c:1", "https://c:2379");
        asked.clear();
        scheduler.pass(EtcdUrls.PAUSE_MILLIS);
        assertThat(asked).containsExactly("b:1", "c:1");
        assertThat(Stream.of("a:1", "b:1", "c:1").map(urls::of)).containsExactly("http://a:2379", "", "https://c:2379");
    }

    @Test
    void onlyValidUrlsOfCurrentMembersAreKept() {
        urls.advertise("http://a:2379");
        urls.heard("stranger:1", "http://stranger:2379");
        urls.heard("b:1", "http://b:2379\n");
        urls.heard("c:1", "http://c:2379");
        others.remove("c:1");
        scheduler.pass(0);

        assertThat(Stream.of("stranger:1", "b:1", "c:1").map(urls::of)).containsOnly("");
    }
}
