package io.whatnot.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;

/**
 * Turns on coherent caches in an application without Spring Boot. Put it on a configuration class, in place of {@code @EnableCaching}, and
 * declare a bean of the type {@link io.whatnot.client.Namespace}.
 *
 * <p>It adds a {@link CoherentCacheAdvice}, and a {@link CoherentCacheManager} named {@code cacheManager} unless you declare a manager
 * yourself, as for its options. If sessions of JPA or Hibernate stay open during a web request, also install a {@link RequestStartFilter}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Import({CoherentCacheAdvice.class, DefaultCacheManager.class, DefaultCacheManager.Annotations.class, TenantWatch.class
})
public @interface EnableCoherentCaching {}
