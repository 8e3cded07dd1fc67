package io.whatnot.hibernate.differential;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Ways in which applications set up Hibernate. */
enum Variant {
    DEFAULTS(0),
    ENHANCED(1),
    TUNED(
            2,
            "hibernate.jdbc.batch_size=10",
            "hibernate.order_updates=true",
            "hibernate.enable_lazy_load_no_trans=true",
            "hibernate.cache.use_structured_entries=true",
            "hibernate.cache.use_reference_entries=true",
            "hibernate.cache.auto_evict_collection_cache=true",
            "hibernate.cache.query_cache_layout=AUTO",
            "hibernate.cache.region_prefix=shop");

    /** It goes into the seed. */
    final int number;

    private final String settings;

    Variant(int number, String... settings) {
        this.number = number;
        this.settings = String.join(" ", settings);
    }

    Map<String, Object> settings() {
        return Stream.of(settings.split(" ", -1))
                .filter(line -> !line.isEmpty())
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    }

    ClassLoader newLoader() {
        return this == ENHANCED ? new EnhancingLoader() : Variant.class.getClassLoader();
    }
}
