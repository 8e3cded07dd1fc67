package io.whatnot.client.internal.peers;

import static io.whatnot.client.internal.peers.FakeNetwork.addresses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnAddressTest {
    @Test
    void theDefaultRouteComesFirstThenAnyAddressThatOthersMayReachThenLoopback() throws IOException {
        FakeNetwork network = new FakeNetwork();
        network.own = addresses("127.0.0.1", "169.254.0.7", "2001:db8::7", "172.17.0.1", "10.0.0.9");
        network.sources = addresses("10.0.0.9");
        assertThat(OwnAddress.host(network)).isEqualTo("10.0.0.9");

        network.sources = List.of();
        assertThat(OwnAddress.host(network)).isEqualTo("172.17.0.1");

        network.own = addresses("127.0.0.1", "fe80::7", "2001:db8::7");
        assertThat(OwnAddress.host(network)).isEqualTo("2001:db8:0:0:0:0:0:7");

        network.own = addresses("127.0.0.1", "fe80::7");
        assertThat(OwnAddress.host(network)).isEqualTo("127.0.0.1");
    }

    @Test
    void aWildcardIsNoAddressForOthers() {
        assertThatThrownBy(() -> OwnAddress.withFreePorts("0.0.0.0"))
                .hasMessageContaining("one address of this machine");
    }
}
