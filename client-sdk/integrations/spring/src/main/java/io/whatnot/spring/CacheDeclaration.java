package io.whatnot.spring;

import io.whatnot.cache.internal.Declaration;
import io.whatnot.cache.internal.Declarations;
import io.whatnot.cache.internal.sql.TableName;
import io.whatnot.spring.cache.CacheAnnotations;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Tells the other instances which of Spring's caches this one evicts, so that a rolling update may add or remove some. */
final class CacheDeclaration implements SmartInitializingSingleton, DisposableBean {
    private final ConfigurableListableBeanFactory beans;
    private final CacheProperties properties;
    private final Environment environment;
    private final List<Declarations> declared = new CopyOnWriteArrayList<>();

    CacheDeclaration(ConfigurableListableBeanFactory beans, CacheProperties properties, Environment environment) {
        this.beans = beans;
        this.properties = properties;
        this.environment = environment;
    }

    /** What all versions and instances of this application have in common; empty if that is not known. */
    static String applicationOf(Environment environment, ListableBeanFactory beans) {
        String name = environment.getProperty("spring.application.name", "").strip();
        return !name.isEmpty()
                ? name
                : Stream.of(beans.getBeanDefinitionNames())
                        .flatMap(bean -> Stream.ofNullable(beans.getType(bean, false)))
                        .map(ClassUtils::getUserClass)
                        .filter(type -> AnnotatedElementUtils.isAnnotated(type, SpringBootConfiguration.class))
                        .map(Class::getName)
                        .findFirst()
                        .orElse("");
    }

    @Override
    public void afterSingletonsInstantiated() {
        String application = applicationOf(environment, beans);
        if (!application.isEmpty() && !ElasticProperties.exitsOnRefresh()) {
            Declaration own = new Declaration(application, Set.of(), sourcesByCache());
            beans.getBeanProvider(CoherentCacheManager.class).ifUnique(manager -> declared.add(manager.declare(own)));
            declared.forEach(Declarations::await);
        }
    }

    private Map<String, Set<String>> sourcesByCache() {
        Map<String, Boolean> evicted = new CacheAnnotations(beans).evictedByName();
        WhatnotCacheAutoConfiguration.declaredNames(environment).forEach(name -> evicted.putIfAbsent(name, false));
        Map<String, List<String>> lists = properties.tablesByCache();
        lists.keySet().forEach(name -> evicted.putIfAbsent(name, false));
        Map<String, Set<String>> caches = new HashMap<>();
        evicted.forEach((name, isEvicted) -> {
            Set<String> sources = new HashSet<>(isEvicted ? Set.of(Declaration.EVICTS) : Set.of());
            lists.getOrDefault(properties.keyOf(name), List.of())
                    .forEach(table -> sources.add(TableName.parse(table).table()));
            caches.put(name, sources);
        });
        caches.remove("");
        return caches;
    }

    @Override
    public void destroy() {
        declared.forEach(Declarations::close);
    }
}
