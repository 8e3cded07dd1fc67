package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.samples.spring.ShopApplication;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** The application of docs/applications/spring.md does what the page says. */
final class ShopApplicationTest {
    @Test
    void eachOrderHasANumberOfItsOwn() throws Exception {
        try (ConfigurableApplicationContext shop =
                SpringApplication.run(ShopApplication.class, "--whatnot.endpoints=local", "--whatnot.namespace=shop")) {
            ShopApplication.Orders orders = shop.getBean(ShopApplication.Orders.class);
            assertThat(orders.nextNumber()).isEqualTo(1);
            assertThat(orders.nextNumber()).isEqualTo(2);
        }
    }
}
