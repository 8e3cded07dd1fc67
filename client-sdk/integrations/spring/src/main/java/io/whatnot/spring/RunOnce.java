package io.whatnot.spring;

import io.whatnot.client.Namespace;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs each firing of a {@code @Scheduled} method in one instance, by {@link Namespace#runOnce}. If the method throws or its instance
 * dies, another instance takes over. An instance that starts later resumes only a run that was interrupted. {@link Current#scheduledTime} returns that time.
 *
 * <pre>
 * &#64;RunOnce("/jobs/report")
 * &#64;Scheduled(cron = "0 0 * * * *")
 * public void report() { ... }
 * </pre>
 *
 * <ul>
 * <li>The method runs on the application's scheduler, and its transaction commits before the run counts. The other instances wait
 * without a thread.
 * <li>A {@code fixedRate} follows the clock: it fires at the multiples of the rate since 1970 in UTC, and not at the start. An initial
 * delay skips the earlier ones. A {@code fixedDelay} counts from the end of the last run in any instance.
 * <li>Runs never overlap. An instance remembers two firings: the one that it waits for, and the newest. It skips the others.
 * <li>A direct call waits for the job's lease, and does not count as a firing.
 * </ul>
 *
 * <p>The rules of {@link WithLease} for methods and results apply, and the method can't be {@code @Async}. Without Spring Boot, add
 * {@link EnableLeases}.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface RunOnce {
    /**
     * The path of the job. It may contain properties, and expressions with {@code #beanName} or with {@code #target} for the bean.
     * Default: {@code /jobs/CLASS.METHOD}, with the class's package, and then {@code /BEAN} if the class has several beans. During an
     * update that changes the path, old and new instances both run the job.
     */
    String value() default "";
}
