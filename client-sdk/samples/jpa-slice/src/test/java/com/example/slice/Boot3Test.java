package com.example.slice;

import java.util.Map;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestClassOrder;
import org.springframework.boot.autoconfigure.orm.jpa.HibernatePropertiesCustomizer;
import org.springframework.boot.test.autoconfigure.orm.jpa.DataJpaTest;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestPropertySource;

@TestClassOrder(ClassOrderer.OrderAnnotation.class)
final class Boot3Test {
    @Nested
    @Order(1)
    @DataJpaTest
    final class WithoutCache extends Slices.WithoutCache {}

    @Nested
    @DataJpaTest
    final class WithProperty extends Slices.WithProperty {}

    @Nested
    @DataJpaTest
    @Import(Customizer.class)
    @TestPropertySource(properties = "whatnot.cache.watch-data-sources=true")
    final class WithCustomizer extends Slices.WithCache {}

    @Nested
    @DataJpaTest
    final class WithTheApplicationsClient extends Slices.WithTheApplicationsClient {}

    static final class Customizer implements HibernatePropertiesCustomizer {
        @Override
        public void customize(Map<String, Object> settings) {
            settings.put("hibernate.cache.region.factory_class", "whatnot");
        }
    }
}
