package io.whatnot.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.hibernate.Model.ProductView;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.boot.registry.BootstrapServiceRegistryBuilder;
import org.hibernate.cache.internal.NoCachingRegionFactory;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CacheOptionsTest extends TwoInstances {
    private static final String PREFIX = "hibernate.cache.whatnot.";

    @Test
    void aRegionHasItsSizeAndStatistics() {
        reader = start(readerClient, PREFIX + "maximum_size=50", PREFIX + "regions.products.maximum-size= 1 ");
        cached(TwoInstances::price);
        reader.inTransaction(session -> product(session, 2));

        var statistics = reader.getStatistics().getDomainDataRegionStatistics("products");
        assertThat(statistics.getElementCountInMemory()).isOne();
        assertThat(List.of(statistics.getHitCount(), statistics.getMissCount(), statistics.getPutCount()))
                .doesNotContain(0L);
    }

    @Test
    void anEntryExpires() {
        reader = start(readerClient, PREFIX + "expire_after_write=500ms");
        cached(TwoInstances::price);
        writer.inTransaction(session ->
                session.doWork(connection -> connection.createStatement().execute("update Product set price = 11")));

        until(() -> readersPrice() == 11);
    }

    @ParameterizedTest
    @CsvSource({"maximum_size=50, 11", "expire_after_write=never, 10", "regions.products.expire_after_write=1h, 10"})
    void anOldValueGoesWithinFiveMinutesUnlessTheUserHasSetATime(String setting, int price) {
        reader = start(readerClient, PREFIX + setting);
        cached(TwoInstances::price);
        writer.inTransaction(session ->
                session.doWork(connection -> connection.createStatement().execute("update Product set price = 11")));

        for (int seconds = 0; seconds < 300; seconds += 5) {
            assertThat(seconds > 235 || readersPrice() == 10).isTrue();
            cluster.pass(Duration.ofSeconds(5));
        }

        assertThat(readersPrice()).isEqualTo(price);
    }

    @Test
    void anEntryThatNobodyReadsExpires() {
        reader = start(readerClient, PREFIX + "regions.products.expire_after_access=500ms");
        cached(TwoInstances::price);

        until(() ->
                reader.getStatistics().getDomainDataRegionStatistics("products").getElementCountInMemory() == 0);
    }

    @Test
    void withTheSizeZeroAnInstanceOnlyInvalidates() {
        writer = start(writerClient, PREFIX + "maximum_size=0");
        cached(TwoInstances::price);
        setPrice(11);

        assertThat(readersPrice()).isEqualTo(11);
        assertThat(writer.getStatistics().getSecondLevelCachePutCount()).isZero();
    }

    @Test
    void aWrongSettingStopsTheStart() {
        Map.of(
                        "maximum_size=-1",
                        "no whole number",
                        "expire_after_write=60",
                        "unit",
                        "reader_timeout=1h",
                        "500ms to 20s",
                        "replica_lag=2h",
                        "0s to 1h",
                        "max_size=1",
                        "no such setting",
                        "namespace=shop",
                        "NamespaceManager.namespace")
                .forEach((line, rule) -> assertThatThrownBy(() -> start(readerClient, PREFIX + line))
                        .rootCause()
                        .hasMessageContainingAll(PREFIX + line.substring(0, line.indexOf('=')), rule));
        assertThatThrownBy(() ->
                        start(readerClient, "hibernate.transaction.coordinator_class=jta", "hibernate.dialect=H2"))
                .hasStackTraceContaining("does not work under JTA");
    }

    @Test
    void aByteOrderMarkOrASecondSpellingHidesNoSetting() {
        for (String mark : List.of("\uFEFF", "\u00EF\u00BB\u00BF")) {
            assertThatThrownBy(() -> start(readerClient, mark + PREFIX + "replica_lag=2h\u00A0"))
                    .hasStackTraceContaining("0s to 1h");
        }
        assertThatThrownBy(() -> start(readerClient, PREFIX + "replica_lag=5s", PREFIX + "replica-lag=0s"))
                .hasStackTraceContaining("it is also set as");
    }

    @Test
    void settingsWithoutEffectAreNamed() {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream usual = System.err;
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            start(readerClient, PREFIX + "regions.prodcts.maximum_size=1");
            start(
                    readerClient,
                    "hibernate.cache.region.factory_class=org.hibernate.cache.internal.NoCachingRegionFactory");
        } finally {
            System.setErr(usual);
        }

        assertThat(log.toString(StandardCharsets.UTF_8)).contains("[prodcts] have no effect", "but it is not in use");
    }

    @Test
    void aMisspelledSettingIsRefusedAndSoIsAnotherProvidersUntilOursHasAnExpiry() {
        assertThatThrownBy(() -> start(readerClient, "hibernate.whatnot.replica_lag=5s"))
                .hasStackTraceContaining("hibernate.whatnot.replica_lag would have no effect");
        assertThatThrownBy(() -> start(readerClient, "hibernate.javax.cache.uri=ehcache.xml"))
                .hasStackTraceContaining("[hibernate.javax.cache.uri] would have no effect");
        assertThat(start(readerClient, "hibernate.javax.cache.uri=ehcache.xml", PREFIX + "expire_after_write=1m")
                        .isOpen())
                .isTrue();
    }

    @SuppressWarnings("serial")
    public static final class OtherProvider extends NoCachingRegionFactory {}

    @Test
    void aProviderThatHibernateChoosesInPlaceOfOursIsRefused() {
        Configuration configuration = new Configuration(new BootstrapServiceRegistryBuilder()
                        .applyStrategySelector(RegionFactory.class, "other", OtherProvider.class)
                        .build())
                .setProperty("hibernate.cache.region.factory-class", "whatnot");
        configuration.getProperties().put("hibernate.connection.datasource", database);

        assertThatThrownBy(configuration::buildSessionFactory).hasStackTraceContaining("Hibernate has chosen");
    }

    @Test
    void theModuleDoesNothingUnasked() {
        Configuration configuration = new Configuration().addAnnotatedClass(ProductView.class);
        configuration.getProperties().put("hibernate.connection.datasource", database);
        try (SessionFactory plain = configuration.buildSessionFactory()) {
            plain.inTransaction(session -> session.find(ProductView.class, 1L));

            assertThat(plain.getCache().contains(ProductView.class, 1L)).isFalse();
        }
    }
}
