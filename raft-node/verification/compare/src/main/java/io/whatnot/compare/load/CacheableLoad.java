package io.whatnot.compare.load;

import io.whatnot.compare.clients.Connections;
import io.whatnot.spring.CoherentCacheAdvice;
import io.whatnot.spring.CoherentCacheManager;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ConcurrentMap;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.support.SimpleCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Hits of an annotated method, through Spring's proxy. */
public final class CacheableLoad {
    private static final String NAME = "values";

    private CacheableLoad() {}

    /** The bean. */
    @EnableCaching
    public static class Values {
        private final CacheLoads counter;

        Values(CacheLoads counter) {
            this.counter = counter;
        }

        @Cacheable(NAME)
        public String find(Long key) {
            return counter.loaded(CacheLoads.VALUE);
        }

        @Cacheable("customers")
        public Customer customer(Long key) {
            return counter.loaded(new Customer());
        }
    }

    /** The fields of a usual entity. */
    @SuppressWarnings("UnusedVariable")
    public static final class Customer {
        long id = 1_000_000;
        int version = 1;
        int visits = 17;
        boolean isActive = true;
        double score = 0.5;
        Long account = 2_000_000L;
        Integer age = 200;
        String note = CacheLoads.VALUE;
        String firstName = "Anna";
        String lastName = "Karenina";
        String mail = "anna@example.com";
        String street = "Main Street 1";
        String city = "Springfield";
        String country = "NZ";
        BigDecimal balance = new BigDecimal("12.50");
        UUID token = new UUID(1, 2);
        Instant created = Instant.EPOCH;
        LocalDate born = LocalDate.EPOCH;
        DayOfWeek delivery = DayOfWeek.MONDAY;
        List<String> roles = new ArrayList<>(List.of("buyer", "seller"));
    }

    public static Load of(CacheManager caches, Connections connections) throws Exception {
        CacheLoads counter = new CacheLoads();
        return counter.hits(1_000, valuesIn(caches, counter, connections)::find);
    }

    public static Load ofCopies(CoherentCacheManager caches, Connections connections) throws Exception {
        CacheLoads counter = new CacheLoads();
        Values values = valuesIn(caches, counter, connections);
        return counter.hits(1_000, key -> values.customer(key).note);
    }

    private static Values valuesIn(CacheManager caches, CacheLoads counter, Connections connections) {
        AnnotationConfigApplicationContext context = connections.add(new AnnotationConfigApplicationContext());
        if (caches instanceof CoherentCacheManager) {
            context.register(CoherentCacheAdvice.class);
        }
        context.registerBean(CacheManager.class, () -> caches);
        context.registerBean(Values.class, () -> new Values(counter));
        context.refresh();
        return context.getBean(Values.class);
    }

    /** Spring's own cache over any map. */
    public static CacheManager over(ConcurrentMap<Object, Object> map) {
        SimpleCacheManager manager = new SimpleCacheManager();
        manager.setCaches(List.of(new ConcurrentMapCache(NAME, map, false)));
        return manager;
    }
}
