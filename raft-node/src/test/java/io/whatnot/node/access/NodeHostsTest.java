package io.whatnot.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.wire.Origin;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NodeHostsTest {
    private final NodeHosts hosts =
            new NodeHosts(() -> List.of("192.0.2.1:7400", "192.0.2.2:7401", "[2001:db8::1]:7400"), Runnable::run);

    private Origin of(String address) throws Exception {
        return hosts.originOf(InetAddress.getByName(address));
    }

    @Test
    void whatComesByLoopbackComesFromHere() throws Exception {
        assertThat(of("127.0.0.1")).isEqualTo(Origin.HERE);
        assertThat(of("127.1.2.3")).isEqualTo(Origin.HERE);
        assertThat(of("::1")).isEqualTo(Origin.HERE);
    }

    @Test
    void whatComesFromAMachineOfTheConfigurationComesFromANode() throws Exception {
        assertThat(of("192.0.2.2")).isEqualTo(Origin.NODE);
        assertThat(of("2001:db8::1")).isEqualTo(Origin.NODE);
    }

    @Test
    void whateverElseComesFromElsewhere() throws Exception {
        assertThat(of("192.0.2.3")).isEqualTo(Origin.ELSEWHERE);
        assertThat(hosts.originOf(null)).isEqualTo(Origin.ELSEWHERE);
    }
}
