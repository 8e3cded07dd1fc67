package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Namespace;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;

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
