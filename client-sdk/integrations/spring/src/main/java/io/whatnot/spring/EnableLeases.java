package io.whatnot.spring;

import io.whatnot.spring.leases.LeasesConfiguration;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;

/**
 * Turns on {@link WithLease} and {@link RunOnce} in an application without Spring Boot. Put it on a configuration class, and declare a
 * bean of the type {@link io.whatnot.client.Namespace}. It also makes each task of Spring's thread pools an owner of its own; a {@link
 * RequestStartFilter} does that for web requests.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Import(LeasesConfiguration.class)
public @interface EnableLeases {}
