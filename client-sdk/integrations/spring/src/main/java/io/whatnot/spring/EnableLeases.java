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
 * bean of the type {@link io.whatnot.client.Namespace}. It also keeps a transaction that begins under any lease from committing
 * after the loss of that lease.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Import(LeasesConfiguration.class)
public @interface EnableLeases {}
