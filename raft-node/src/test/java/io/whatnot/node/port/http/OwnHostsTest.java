package io.whatnot.node.port.http;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Short names reach a node, and names that a stranger can own do not. */
final class OwnHostsTest {
    private final OwnHosts hosts = new OwnHosts(
            "admin.example.com",
            () -> List.of(
                    "whatnot-0.whatnot.locks.svc",
                    "whatnot-1.whatnot.dev.svc.cluster.local",
                    "N1.shop.example.com",
                    "n2.rack.internal"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "whatnot-0:7402",
                "Whatnot-0.whatnot:7402",
                "whatnot-0.whatnot.locks",
                "whatnot-0.whatnot.locks.svc",
                "whatnot-0.whatnot.locks.svc.cluster.local",
                "whatnot.locks.svc",
                "whatnot",
                "whatnot-1.whatnot.dev.svc",
                "n1",
                "n1.shop.example.com",
                "admin.example.com:80",
                "localhost",
                "127.0.0.1:7402",
                "[::1]:7402"
            })
    void ownNamesAreAccepted(String header) {
        assertThatCode(() -> hosts.require(header)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "whatnot-1.whatnot.dev",
                "whatnot.dev",
                "n1.shop",
                "shop.example.com",
                "rack.internal",
                "whatnot-0.what",
                "whatnot-0.whatnot.example.org",
                "whatnot-0.whatnot.locks.svc.example.org",
                "whatnot-7.whatnot",
                ""
            })
    void otherNamesAreRefused(String header) {
        assertThatThrownBy(() -> hosts.require(header)).hasMessageContaining("is not a name of a node of this cluster");
    }
}
