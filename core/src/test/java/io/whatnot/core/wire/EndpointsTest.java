package io.whatnot.core.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.testing.Wires;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost:1",
                "127.0.0.1:7400",
                "n1.example.com:65535",
                "[::1]:7400",
                "[::]:7400",
                "[2001:db8::5]:7400",
                "[fe80::1%eth0]:80",
                "a-b:80"
            })
    void hostAndPortAreAnEndpoint(String endpoint) {
        assertThat(Endpoints.checked(endpoint)).isEqualTo(endpoint);
    }

    @ParameterizedTest
    @CsvSource({
        "[0:0:0:0:0:0:0:1]:7400,           [::1]:7400",
        "[0000::0001]:07400,               [::1]:7400",
        "[2001:DB8:0:0:1:0:0:1]:80,        [2001:db8::1:0:0:1]:80",
        "[2001:db8:0:1:1:1:1:1]:80,        [2001:db8:0:1:1:1:1:1]:80",
        "[1:0:0:0:0:0:0:0]:80,             [1::]:80",
        "[1:0:0:2:0:0:0:3]:80,             [1:0:0:2::3]:80",
        "[::ffff:10.0.0.5]:80,             10.0.0.5:80",
        "[FE80:0::1%eth0]:80,              [fe80::1%eth0]:80"
    })
    void allSpellingsOfAnAddressAreOneEndpoint(String spelling, String usual) {
        assertThat(Endpoints.checked(spelling)).isEqualTo(usual);
    }

    @Test
    void theUsualSpellingMeansTheSameAddress() throws Exception {
        Random random = new Random(37);
        for (int i = 0; i < 10_000; i++) {
            byte[] address = new byte[16];
            for (int group = 0; group < 8; group++) {
                if (random.nextBoolean()) {
                    address[2 * group + 1] = (byte) random.nextInt();
                    address[2 * group] = random.nextBoolean() ? 0 : (byte) random.nextInt();
                }
            }
            InetAddress meant = InetAddress.getByAddress(address);
            if (meant instanceof Inet6Address) {
                String usual = Endpoints.checked("[" + meant.getHostAddress() + "]:80");

                assertThat(Endpoints.address(usual).getAddress()).isEqualTo(meant);
                assertThat(Endpoints.checked(usual)).isEqualTo(usual);
            }
        }
    }

    /** gRPC would find out only when it has taken threads for the connection, which it then keeps. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a_b:80",
                "a..b:80",
                ".a:80",
                "-a:80",
                "a.1:80",
                "10.0.0.300:80",
                "[:]:80",
                "[::1%]:80",
                "[1::2::3]:80",
                "[127.0.0.1]:80"
            })
    void aNameThatTheTransportCouldNotReadIsNoEndpoint(String wrong) {
        assertThatThrownBy(() -> Endpoints.checked(wrong))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("\"" + wrong + "\" is not an endpoint: ");
    }

    @ParameterizedTest
    @CsvSource({
        "my_host:80,        underscore",
        "::1:7400,          write [::1]:7400",
        "2001:db8::5:80,    write [2001:db8::5]:80",
        "http://a:80,       leave out \"http://\"",
        "host,              write host:port",
        "host:65536,        from 1 to 65535"
    })
    void theMessageSaysWhatToWriteInstead(String wrong, String advice) {
        assertThat(Endpoints.problem(wrong)).contains(advice);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "host",
                "host:",
                ":80",
                "host:0",
                "host:65536",
                "host:-1",
                "a b:80",
                "a/b:80",
                "a,b:80",
                "u@h:80",
                "::1",
                "[::1]",
                "[::1]:",
                "[::1]80"
            })
    void whatIsNotHostAndPortIsNone(String wrong) {
        assertThat(Endpoints.isOne(wrong)).isFalse();
    }

    @Test
    void aPortIsWrittenInPlainDigits() {
        assertThat(Endpoints.isOne("host:٨٠")).isFalse();
    }

    @Test
    void aChannelGetsTheCanonicalAddress() {
        assertThat(Wires.channel("[0::1]:7400")).hasToString("[::1]:7400");
        assertThat(Wires.channel("[fe80::1%eth0]:7400")).hasToString("[fe80::1%eth0]:7400");
        assertThat(Wires.channel("n1:7400")).hasToString("n1:7400");
    }
}
