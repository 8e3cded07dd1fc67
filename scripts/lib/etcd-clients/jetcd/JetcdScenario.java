import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** jetcd, with one client at each of three nodes. Its locks and elections use the server's services. */
final class JetcdScenario {
    private final Client a;
    private final Client b;
    private final Client c;

    private JetcdScenario(String[] urls) {
        a = Client.builder().endpoints(urls[0]).build();
        b = Client.builder().endpoints(urls[1]).build();
        c = Client.builder().endpoints(urls[2]).build();
    }

    /** Argument: the URLs, separated by commas. */
    public static void main(String[] arguments) {
        try {
            JetcdScenario scenario = new JetcdScenario(arguments[0].split(",", -1));
            scenario.keys();
            scenario.transactions();
            scenario.watches();
            scenario.leases();
            scenario.locks();
            scenario.elections();
            System.exit(0);
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            System.exit(1); // jetcd's threads would keep the process alive
        }
    }

    private void keys() throws Exception {
        same(a.getClusterClient().listMember().get().getMembers().size(), 3);
        long revision = put(a, "k/1", "old");
        put(b, "k/1", "new");
        put(b, "k/2", "other");
        same(values("k/"), List.of("new", "other"));
        GetOption then = GetOption.builder().withRevision(revision).build();
        same(text(c.getKVClient().get(key("k/1"), then).get().getKvs().get(0).getValue()), "old");
        DeleteOption all = DeleteOption.builder().isPrefix(true).build();
        same(a.getKVClient().delete(key("k/"), all).get().getDeleted(), 2L);
        same(values("k/"), List.of());
    }

    private void transactions() throws Exception {
        same(create(a, "first").commit().get().isSucceeded(), true);
        var lost = create(b, "second").commit().get();
        same(lost.isSucceeded(), false);
        same(text(lost.getGetResponses().get(0).getKvs().get(0).getValue()), "first");
    }

    private static Txn create(Client client, String value) {
        return client.getKVClient()
                .txn()
                .If(new Cmp(key("once"), Cmp.Op.EQUAL, CmpTarget.version(0)))
                .Then(Op.put(key("once"), bytes(value), PutOption.DEFAULT))
                .Else(Op.get(key("once"), GetOption.DEFAULT));
    }

    private void watches() throws Exception {
        long first = put(a, "watched", "1");
        WatchOption sinceFirst =
                WatchOption.builder().withRevision(first).withPrevKV(true).build();
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        Watch.Watcher watcher = c.getWatchClient().watch(key("watched"), sinceFirst, response -> response.getEvents()
                .forEach(event -> seen.add(event.getEventType() + " " + text(event.getPrevKV().getValue()) + ">"
                        + text(event.getKeyValue().getValue()))));
        same(seen.take(), "PUT >1");
        long second = put(b, "watched", "2");
        a.getKVClient().delete(key("watched")).get();
        same(List.of(seen.take(), seen.take()), List.of("PUT 1>2", "DELETE 2>"));
        watcher.close();

        c.getKVClient().compact(second).get();
        CompletableFuture<Object> end = new CompletableFuture<>();
        c.getWatchClient().watch(key("watched"), sinceFirst, Watch.listener(end::complete, end::complete));
        same(((CompactedException) end.get()).getCompactedRevision(), second);
    }

    private void leases() throws Exception {
        long lease = grant(a);
        PutOption leased = PutOption.builder().withLeaseId(lease).build();
        b.getKVClient().put(key("leased"), bytes("x"), leased).get();
        same(c.getLeaseClient().keepAliveOnce(lease).get().getTTL(), 600L);
        LeaseOption withKeys = LeaseOption.builder().withAttachedKeys().build();
        same(b.getLeaseClient().timeToLive(lease, withKeys).get().getKeys(), List.of(key("leased")));
        a.getLeaseClient().revoke(lease).get();
        same(values("leased"), List.of());
    }

    private void locks() throws Exception {
        ByteSequence held = a.getLockClient().lock(key("lock"), grant(a)).get().getKey();
        var waiting = b.getLockClient().lock(key("lock"), grant(b));
        awaitKeys("lock/", 2);
        same(waiting.isDone(), false);
        a.getLockClient().unlock(held).get();
        b.getLockClient().unlock(waiting.get().getKey()).get();
        same(values("lock/"), List.of());
    }

    private void elections() throws Exception {
        var alice = a.getElectionClient()
                .campaign(key("boss"), grant(a), bytes("alice"))
                .get();
        BlockingQueue<String> seen = observe(key("boss"));
        same(seen.take(), "alice");
        var bob = b.getElectionClient().campaign(key("boss"), grant(b), bytes("bob"));
        awaitKeys("boss/", 2);
        same(bob.isDone(), false);
        a.getElectionClient().proclaim(alice.getLeader(), bytes("Alice")).get();
        same(seen.take(), "Alice");
        a.getElectionClient().resign(alice.getLeader()).get();
        bob.get();
        same(seen.take(), "bob");
        same(text(c.getElectionClient().leader(key("boss")).get().getKv().getValue()), "bob");
    }

    private BlockingQueue<String> observe(ByteSequence election) {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        c.getElectionClient().observe(election, new Election.Listener() {
            @Override
            public void onNext(LeaderResponse response) {
                seen.add(text(response.getKv().getValue()));
            }

            @Override
            public void onError(Throwable failure) {
                seen.add(failure.toString());
            }

            @Override
            public void onCompleted() {
                seen.add("the stream has ended");
            }
        });
        return seen;
    }

    private void awaitKeys(String prefix, int count) throws Exception {
        while (values(prefix).size() != count) {
            Thread.sleep(20);
        }
    }

    private List<String> values(String prefix) throws Exception {
        GetOption all = GetOption.builder().isPrefix(true).build();
        return c.getKVClient().get(key(prefix), all).get().getKvs().stream()
                .map(kv -> text(kv.getValue()))
                .toList();
    }

    private static long put(Client client, String name, String value) throws Exception {
        return client.getKVClient().put(key(name), bytes(value)).get().getHeader().getRevision();
    }

    private static long grant(Client client) throws Exception {
        return client.getLeaseClient().grant(600).get().getID();
    }

    private static ByteSequence key(String name) {
        return bytes("/jetcd/" + name);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    private static String text(ByteSequence bytes) {
        return bytes.toString(UTF_8);
    }

    private static void same(Object actual, Object expected) {
        if (!actual.equals(expected)) {
            throw new AssertionError("expected " + expected + ", but got " + actual);
        }
    }
}
