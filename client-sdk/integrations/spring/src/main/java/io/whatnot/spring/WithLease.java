package io.whatnot.spring;

import io.whatnot.client.LeaseRequest;
import io.whatnot.client.Namespace;
import io.whatnot.core.model.SubPath;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Holds a lease of the bean {@link Namespace} while the method runs, as {@link LeaseRequest#call} does.
 *
 * <pre>
 * &#64;WithLease("/stock/#{#id}")
 * &#64;Transactional
 * public void sell(long id) { ... }
 * </pre>
 *
 * <p>The lease is around the method's own transaction. So a waiting caller holds no connection, and the transaction sees all that
 * the previous holder has committed. If the caller has a transaction, the lease lasts until that has ended. No such transaction
 * commits once the lease is lost. {@link Current#lease} returns the lease, with its token.
 *
 * <p>It needs a proxy, like {@code @Transactional}, so a call through {@code this} takes no lease. These stop the application's start:
 * a private, static or final method, a wrong path or option, and a result that may still be at work, such as a future or a stream.
 * An {@code @Async} method takes the lease in its own thread, and may return a future that is complete.
 *
 * <p>A caller's transaction that already has a snapshot gets an {@link IllegalStateException}. An entity that Hibernate has loaded
 * before the lease is compared with the database before it is written, and fails like an optimistic lock if it is stale.
 *
 * <p>Texts may contain properties, as in {@code ${shop.wait}}. Without Spring Boot, add {@link EnableLeases}.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface WithLease {
    /**
     * The path, or several paths that are locked in one step. Each {@code #{...}} is an expression of Spring, in which {@code #id} or
     * {@code #p0} is an argument. Its value must be a text, number, boolean, enum, UUID, URI or a time of {@code java.time}, and
     * is {@linkplain SubPath#escape escaped}. A collection or an array of such values gives a path for each element, up to 256 in all.
     * If there is no path, the method runs without a lease.
     */
    String[] value();

    /** See {@link LeaseRequest#prefix}. */
    boolean prefix() default false;

    /** See {@link LeaseRequest#shared}. */
    boolean shared() default false;

    /** See {@link LeaseRequest#cached}. */
    boolean cached() default false;

    /** See {@link LeaseRequest#ttl}; a time such as {@code 30s}. */
    String ttl() default "";

    /** See {@link LeaseRequest#waitTimeout}; a time such as {@code 5s}. */
    String waitTimeout() default "";

    /** See {@link LeaseRequest#label}. Default: the names of the class and the method. */
    String label() default "";

    /** Releases the lease when the method returns, also inside its caller's transaction; see {@link Namespace#releasingEarly}. */
    boolean releasingEarly() default false;
}
