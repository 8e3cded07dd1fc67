package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.core.env.MapPropertySource;

@Timeout(120)
final class WhatnotEndpointTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(WhatnotAutoConfiguration.class, WhatnotCacheAutoConfiguration.class))
            .withPropertyValues("whatnot.endpoints=local", "whatnot.namespace=shop");

    @Test
    void itShowsHoldersWaitersAndCachesButNoValue() {
        application.withPropertyValues("whatnot.cache.enabled=true").run(context -> {
            Namespace shop = context.getBean(Namespace.class);
            shop.put("/orders/42", Value.of("confidential"));
            Objects.requireNonNull(context.getBean(CacheManager.class).getCache("prices"))
                    .get("confidential", () -> "confidential");
            shop.lease("/orders").prefix().label("audit").acquire();
            shop.lease("/orders/42").label("shipping").acquireAsync();

            while (shop.locks("/orders/42", Scope.ELEMENT).waiting().isEmpty()) {
                Thread.sleep(10);
            }
            assertThat(context.getBean(WhatnotEndpoint.class).read().toString())
                    .contains("role=leader")
                    .containsSubsequence(
                            "held=",
                            "path=/orders, scope=PREFIX",
                            "waiting=",
                            "label=shipping",
                            "behind=",
                            "label=audit")
                    .containsSubsequence("name=prices", "misses=1")
                    .doesNotContain("confidential", "token");
        });
    }

    @Test
    @Tag("slow")
    void itShowsAUserOnlyTheLocksThatTheUserMayRead() throws Exception {
        String secret = ClusterSecret.create("shop").text();
        String endpoint = ElasticPropertiesTest.freeEndpoint();
        try (NamespaceManager administrator = NamespaceManager.builder()
                .cluster("shop")
                .withPeers(new ElasticPropertiesTest.Alone(endpoint))
                .withNodeSetting("tls.secret", secret)
                .withNodeSetting("access.administrators", "ada")
                .requestTimeout(Duration.ofMinutes(1))
                .build()) {
            administrator.namespace("shop").lease("/orders").acquire();
            administrator.namespace("shop").lease("/salaries").acquire();
            administrator.namespace("mergers").lease("/plan").acquire();
            administrator.access().add("clerk", Permission.allow("shop", "/orders", Right.READ));
            administrator.access().grant("ann", "clerk");
            administrator.access().setPassword("ann", "open sesame".toCharArray());

            application
                    .withInitializer(context -> context.getEnvironment()
                            .getPropertySources()
                            .addFirst(new MapPropertySource("file", Map.of("whatnot.secret", secret))))
                    .withPropertyValues(
                            "whatnot.endpoints=" + endpoint,
                            "whatnot.request-timeout=1m",
                            "whatnot.user=ann",
                            "whatnot.password=open sesame")
                    .run(context -> {
                        NamespaceManager ann = context.getBean(NamespaceManager.class);
                        assertThat(ann.access().whoAmI().user()).isEqualTo("ann");
                        assertThat(context.getBean(WhatnotEndpoint.class).read().toString())
                                .contains("path=/orders")
                                .doesNotContain("salaries", "mergers", "sesame", "BEGIN");
                    });
        }
    }

    @Test
    void itAnswersWithoutACluster() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            application
                    .withPropertyValues("whatnot.endpoints=127.0.0.1:" + silent.getLocalPort())
                    .run(context -> assertThat(
                                    context.getBean(WhatnotEndpoint.class).read())
                            .containsKeys("members", "caches", "problem")
                            .doesNotContainKey("locks"));
        }
    }

    @Test
    void anEndpointOfTheApplicationKeepsItsId() {
        application
                .withBean(OwnEndpoint.class)
                .run(context -> assertThat(context).doesNotHaveBean(WhatnotEndpoint.class));
    }

    @Endpoint(id = "whatnot")
    static final class OwnEndpoint {}
}
