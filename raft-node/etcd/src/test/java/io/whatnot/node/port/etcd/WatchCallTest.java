package io.whatnot.node.port.etcd;

import static io.whatnot.node.port.etcd.TestNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.port.etcd.v3.CompactionRequest;
import io.whatnot.node.port.etcd.v3.DeleteRangeRequest;
import io.whatnot.node.port.etcd.v3.Event;
import io.whatnot.node.port.etcd.v3.KeyValue;
import io.whatnot.node.port.etcd.v3.WatchCancelRequest;
import io.whatnot.node.port.etcd.v3.WatchCreateRequest;
import io.whatnot.node.port.etcd.v3.WatchProgressRequest;
import io.whatnot.node.port.etcd.v3.WatchRequest;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WatchCallTest {
    private final TestNode node = new TestNode();
    private final TestCall stream = node.open("Watch/Watch");

    private static WatchCreateRequest.Builder everything() {
        return WatchCreateRequest.newBuilder().setRangeEnd(bytes("\0"));
    }

    private List<WatchResponse> create(WatchCreateRequest.Builder watch) {
        return stream.request(WatchRequest.newBuilder().setCreateRequest(watch)).take(WatchResponse.parser());
    }

    private void deleteAll() {
        node.call(
                "KV/DeleteRange",
                DeleteRangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0")));
    }

    private static List<Event> events(List<WatchResponse> responses, long watch) {
        return responses.stream()
                .filter(each -> each.getWatchId() == watch)
                .flatMap(each -> each.getEventsList().stream())
                .toList();
    }

    @Test
    void eachWatchGetsTheEventsThatItAskedFor() {
        assertThat(create(everything())).singleElement().matches(WatchResponse::getCreated);
        create(everything()
                .setWatchId(7)
                .setPrevKv(true)
                .addFilters(WatchCreateRequest.FilterType.NOPUT)
                .addFiltersValue(9));
        stream.endRequests();
        node.put("a", "1");
        deleteAll();

        KeyValue stored = KeyValue.newBuilder()
                .setKey(bytes("a"))
                .setValue(bytes("1"))
                .setCreateRevision(2)
                .setModRevision(2)
                .setVersion(1)
                .build();
        Event deleted = Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(KeyValue.newBuilder().setKey(bytes("a")).setModRevision(3))
                .build();
        List<WatchResponse> responses = stream.take(WatchResponse.parser());
        assertThat(events(responses, 0))
                .containsExactly(Event.newBuilder().setKv(stored).build(), deleted);
        assertThat(events(responses, 7))
                .containsExactly(deleted.toBuilder().setPrevKv(stored).build());
        assertThat(responses).extracting(each -> each.getHeader().getRevision()).containsExactly(2L, 3L, 3L);
    }

    @Test
    void rejectionsProgressAndCancelsAreAnsweredAsByEtcd() {
        create(everything().setWatchId(7));
        assertThat(create(everything().setWatchId(7))).singleElement().satisfies(each -> {
            assertThat(each.getCreated() && each.getCanceled()).isTrue();
            assertThat(each.getWatchId()).isEqualTo(-1);
            assertThat(each.getCancelReason()).isEqualTo("mvcc: duplicate watch ID provided on the WatchStream");
        });
        assertThat(create(everything().setKey(bytes("b")).setRangeEnd(bytes("a")))
                        .get(0)
                        .getCancelReason())
                .isEqualTo("mvcc: watcher range is empty");

        stream.request(WatchRequest.newBuilder());
        stream.request(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()));
        stream.request(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(7)));
        assertThat(stream.take(WatchResponse.parser()))
                .extracting(each -> each.getWatchId() + " " + each.getCanceled())
                .containsExactly("-1 false", "7 true");
        assertThat(stream.endRequests().isOpen()).isTrue();
    }

    @Test
    void aJsonStreamEndsWithItsLastWatch() {
        node.put("a", "1");
        node.call("KV/Compact", CompactionRequest.newBuilder().setRevision(node.put("a", "2")));
        stream.isJson = true;

        assertThat(create(everything().setStartRevision(2)))
                .extracting(WatchResponse::getCompactRevision)
                .containsExactly(0L, 3L);
        assertThat(create(everything().setStartRevision(-5)))
                .extracting(WatchResponse::getCompactRevision)
                .containsExactly(0L, 3L);
        assertThat(stream.isOpen()).isTrue();
        assertThat(stream.endRequests().isOpen()).isFalse();
        assertThat(stream.error).isNull();
    }

    @Test
    void cancellingACompactedWatchDoesNotEndAJsonStreamThatHasAnother() {
        node.put("a", "1");
        node.call("KV/Compact", CompactionRequest.newBuilder().setRevision(node.put("a", "2")));
        stream.isJson = true;
        create(everything().setStartRevision(2));
        create(everything());

        stream.request(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(0)));

        assertThat(stream.take(WatchResponse.parser())).singleElement().matches(WatchResponse::getCanceled);
        assertThat(stream.endRequests().isOpen()).isTrue();
    }

    @Test
    void equalWatchesGetTheSameEventsOfARevision() {
        node.put("a", "1");
        node.put("b", "2");
        create(everything());
        create(everything());
        create(everything().setPrevKv(true));
        deleteAll();

        List<WatchResponse> responses = stream.take(WatchResponse.parser());
        assertThat(events(responses, 0)).hasSize(2).noneMatch(Event::hasPrevKv).isEqualTo(events(responses, 1));
        assertThat(events(responses, 2)).hasSize(2).allMatch(Event::hasPrevKv);
    }

    @Test
    void aLargeRevisionIsSplitOnlyForAWatchThatAllowsIt() {
        for (String key : List.of("a", "b", "c")) {
            node.put(key, "x".repeat(800_000));
        }
        create(everything().setPrevKv(true));
        create(everything().setPrevKv(true).setFragment(true));
        deleteAll();

        assertThat(stream.take(WatchResponse.parser()))
                .extracting(each ->
                        each.getWatchId() + ": " + each.getEventsCount() + (each.getFragment() ? " and more" : ""))
                .containsExactlyInAnyOrder("0: 3", "1: 2 and more", "1: 1")
                .containsSequence("1: 2 and more", "1: 1");
    }

    @Test
    void aClientThatDoesNotReadCanOnlyQueueSomeWatches() {
        stream.reads(false);
        int sent = 0;
        for (; !stream.isPaused && sent < 1_000; sent++) {
            assertThat(create(everything())).isEmpty();
        }
        assertThat(sent).isEqualTo(WatchCall.UNANSWERED_MAX);

        stream.reads(true);

        assertThat(stream.take(WatchResponse.parser())).hasSize(sent);
        assertThat(stream.isPaused).isFalse();
    }
}
