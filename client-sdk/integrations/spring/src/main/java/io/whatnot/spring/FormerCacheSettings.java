package io.whatnot.spring;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.cache.CacheManager;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.ClassUtils;

/** Refuses the properties of another cache while ours has no expiry, and a manager that takes the place of ours. Warns of the rest. */
final class FormerCacheSettings implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(CoherentCacheManager.class);

    private static final List<String> PREFIXES = List.of(
            "spring.cache.caffeine",
            "spring.cache.couchbase",
            "spring.cache.ehcache",
            "spring.cache.infinispan",
            "spring.cache.jcache",
            "spring.cache.redis",
            "spring.hazelcast",
            "jhipster.cache");
    /** In any of Spring Boot's spellings. */
    private static final Pattern OWN_EXPIRY =
            Pattern.compile("whatnot\\.cache\\..*expire[-.]?after[-.]?(write|access)");

    private static final List<String> FILES =
            List.of("ehcache.xml", "hazelcast.xml", "hazelcast.yaml", "hazelcast.yml", "infinispan.xml");

    /** The simple names, because the packages differ between versions of Spring Boot. */
    private static final Set<String> TYPES = Set.of(
            "Cache2kBuilderCustomizer",
            "Caffeine",
            "CaffeineSpec",
            "JCacheManagerCustomizer",
            "RedisCacheConfiguration",
            "RedisCacheManagerBuilderCustomizer",
            "CacheManagerCustomizer",
            "HazelcastInstance");

    private final ListableBeanFactory beans;
    private final Environment environment;

    FormerCacheSettings(ListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (beans.getBeanNamesForType(CoherentCacheManager.class, false, false).length == 0) {
            refuseOtherManagers();
            return;
        }
        Set<String> names = new TreeSet<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource all) {
                all.forEach(name -> names.add(name.toString()));
            }
        }
        Set<String> found = new TreeSet<>(names);
        found.removeIf(name -> PREFIXES.stream().noneMatch(prefix -> name.startsWith(prefix + ".")));
        List<String> replaced =
                found.stream().filter(name -> name.startsWith("spring.cache.")).toList();
        if (!replaced.isEmpty() && names.stream().noneMatch(OWN_EXPIRY.asMatchPredicate())) {
            throw new WrongPropertyException(
                    "whatnot.cache.enabled is true, so " + String.join(", ", replaced)
                            + " would be ignored, and entries could stay for five minutes",
                    "Set the expiry in whatnot.cache.defaults.expire-after-write, or in whatnot.cache.caches.NAME.expire-after-write. If you need none, remove the other properties.");
        }
        FILES.stream().filter(file -> new ClassPathResource(file).exists()).forEach(found::add);
        Stream.of(beans.getBeanDefinitionNames())
                .filter(this::configuresAnotherCache)
                .forEach(name -> found.add("the bean " + name));
        if (!found.isEmpty()) {
            LOG.warn(
                    "Coherent caches ignore {}. Move any expiry and size from there to whatnot.cache.defaults.expire-after-write and whatnot.cache.defaults.maximum-size, or to whatnot.cache.caches.NAME. Hibernate's regions need their own, spring.jpa.properties.hibernate.cache.whatnot.expire_after_write and .maximum_size. Then remove what nothing else uses.",
                    String.join(", ", found));
        }
    }

    private void refuseOtherManagers() {
        beans.getBeansOfType(CacheManager.class, false, false).forEach((name, manager) -> {
            if (!(manager instanceof NoOpCacheManager)) {
                throw new WrongPropertyException(
                        "whatnot.cache.enabled is true, but the application defines its own CacheManager \"" + name
                                + "\", whose caches are not coherent",
                        "Remove that bean. If it uses a CoherentCacheManager, make that a bean too. To keep your caches as they are, set whatnot.cache.enabled=false.");
            }
        });
    }

    private boolean configuresAnotherCache(String bean) {
        Class<?> type = beans.getType(bean, false);
        return type != null
                && Stream.concat(Stream.of(type), ClassUtils.getAllInterfacesForClassAsSet(type).stream())
                        .map(ClassUtils::getShortName)
                        .anyMatch(TYPES::contains);
    }
}
