package io.whatnot.client.internal.peers;

import static io.whatnot.client.internal.peers.FakeNetwork.addresses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.whatnot.client.Peers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class DnsPeersTest {
    private final FakeNetwork network = new FakeNetwork();
    private final Peers.Dns peers = DnsPeers.of("shop.test:7400", network);

    @Test
    void listsEachAddressOnceInItsCanonicalForm() throws IOException {
        network.listed = addresses("10.0.0.2", "2001:db8:0:0:0:0:0:5", "10.0.0.1", "10.0.0.2");
        assertThat(peers.endpoints()).containsExactly("10.0.0.1:7400", "10.0.0.2:7400", "[2001:db8::5]:7400");
    }

    @Test
    void listsAnInstanceWithBothKindsOfAddressOnce() throws IOException {
        network.own = addresses("2001:db8::1", "10.0.0.1");
        network.listed = addresses("2001:db8::1", "2001:db8::2", "10.0.0.1", "10.0.0.2");
        assertThat(peers.endpoints()).containsExactly("10.0.0.1:7400", "10.0.0.2:7400");
        assertThat(peers.ownEndpoint()).isEqualTo("10.0.0.1:7400");
    }

    @Test
    void neverHidesAnInstanceThatHasOnlyIpv6() throws IOException {
        network.own = addresses("2001:db8::1", "10.0.0.1");
        network.listed = addresses("2001:db8::2", "10.0.0.1");
        assertThat(peers.endpoints()).contains("[2001:db8::2]:7400");
        network.listed = addresses("2001:db8::1", "2001:db8::2", "10.0.0.1");
        assertThat(peers.endpoints()).contains("[2001:db8::2]:7400");
    }

    @Test
    void refusesAListThatIsTooLong() throws IOException {
        network.listed = addresses(IntStream.rangeClosed(0, 1_000)
                .mapToObj(i -> "10.0." + i / 256 + "." + i % 256)
                .toArray(String[]::new));
        assertThatIOException()
                .isThrownBy(peers::endpoints)
                .withMessageContainingAll("1001 addresses", "limit is 1000");
    }

    @Test
    void aNameWithoutAddressesAndAFailedLookupHaveDifferentWaysOut() {
        network.failure = "shop.test: Name or service not known";
        assertThatIOException()
                .isThrownBy(peers::endpoints)
                .withMessageContainingAll("DNS has no address for shop.test", "not ready");
        network.failure = "shop.test: Temporary failure in name resolution";
        assertThatIOException().isThrownBy(peers::endpoints).withMessageContainingAll("Temporary", "DNS server");
        network.failure = "shop.test";
        assertThatIOException().isThrownBy(peers::endpoints).withMessageContainingAll("DNS answers", "not ready");
    }

    @Test
    void theOwnAddressIsTheListedOneOrElseTheOneThatRoutesToTheList() throws IOException {
        network.own = addresses("127.0.0.1", "172.17.0.1", "10.0.0.3", "2001:db8::3");
        network.listed = addresses("10.0.0.2", "10.0.0.3");
        assertThat(peers.ownEndpoint()).isEqualTo("10.0.0.3:7400");
        network.listed = addresses("2001:db8::2", "2001:db8::3");
        assertThat(peers.ownEndpoint()).isEqualTo("[2001:db8::3]:7400");
        network.listed = addresses("10.0.0.1", "10.0.0.2");
        network.sources = addresses("10.0.0.3");
        assertThat(peers.ownEndpoint()).isEqualTo("10.0.0.3:7400");
    }

    @Test
    void theFirstInstanceStartsBeforeTheNameListsIt() throws IOException {
        network.own = addresses("127.0.0.1", "169.254.172.2", "fe80::1", "10.0.0.3");
        assertThat(peers.ownEndpoint()).isEqualTo("10.0.0.3:7400");
    }

    @Test
    void doesNotGuessTheOwnAddress() throws IOException {
        network.own = addresses("10.0.0.3", "10.0.0.4");
        assertThatIOException()
                .isThrownBy(peers::ownEndpoint)
                .withMessageContainingAll(
                        "no address for shop.test", "10.0.0.3:7400, 10.0.0.4:7400", "WHATNOT_ADDRESS");
        network.listed = network.own;
        assertThatIOException().isThrownBy(peers::ownEndpoint).withMessageContainingAll("several", "WHATNOT_ADDRESS");
        network.listed = addresses("10.0.0.1");
        assertThatIOException()
                .isThrownBy(peers::ownEndpoint)
                .withMessageContainingAll("does not list", "WHATNOT_ADDRESS");
    }

    @Test
    void worksWithTheRealNetwork() throws IOException {
        assertThat(Peers.dns("127.0.0.1:7400").endpoints()).containsExactly("127.0.0.1:7400");
        assertThat(Peers.dns("127.0.0.1:7400").ownEndpoint()).isEqualTo("127.0.0.1:7400");
        assertThat(Peers.dns("127.0.0.1:7400")
                        .trustAfter(Duration.ofSeconds(30))
                        .trustedAfter())
                .hasValueSatisfying(time -> assertThat(time).isGreaterThanOrEqualTo(Duration.ofSeconds(30)));
    }

    @Test
    void trustWaitsForTheCacheToo() {
        Peers trusting = peers.trustAfter(Duration.ofSeconds(30));
        assertThat(trusting.trustedAfter()).contains(Duration.ofSeconds(37));
        assertThat(trusting.service()).isEqualTo(peers.service());
        assertThat(peers.trustedAfter()).isEmpty();
    }

    @Test
    void readsTheTimeOfTheCacheAsTheJdkDoes() {
        assertThat(cacheSeconds(Map.of())).isEqualTo(30);
        assertThat(cacheSeconds(Map.of("sun.net.inetaddr.ttl", "0"))).isZero();
        assertThat(cacheSeconds(Map.of("networkaddress.cache.ttl", "5", "sun.net.inetaddr.ttl", "0")))
                .isEqualTo(5);
        assertThat(cacheSeconds(Map.of("networkaddress.cache.ttl", "5s"))).isEqualTo(30);
        assertThat(cacheSeconds(Map.of("networkaddress.cache.stale.ttl", "60"))).isEqualTo(90);
        assertThatIllegalStateException()
                .isThrownBy(() -> cacheSeconds(Map.of("networkaddress.cache.ttl", "-1")))
                .withMessageContainingAll("for ever", "networkaddress.cache.ttl");
    }

    @Test
    void spellingsOfOneNameAreOneService() {
        assertThat(Peers.dns(" Shop.Test.:7400\r\n").service()).isEqualTo(peers.service());
        assertThat(Peers.dns("shop.test:7500").service()).isNotEqualTo(peers.service());
    }

    @Test
    void refusesBadArguments() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Peers.dns("shop.test"))
                .withMessageContaining("host:port");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Peers.dns("shop.test:65535"))
                .withMessageContaining("the next");
        for (Duration time : List.of(Duration.ZERO, Duration.ofSeconds(-1), Duration.ofSeconds(Long.MAX_VALUE))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> peers.trustAfter(time))
                    .withMessageContaining("from 1 second to 1 day");
        }
    }

    private static long cacheSeconds(Map<String, String> properties) {
        return SystemNetwork.cacheTime(properties::get, properties::get).toSeconds();
    }
}
