package io.whatnot.spring.leases;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.Namespace;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.spring.WithLease;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.expression.ExpressionException;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.util.ReflectionUtils;

/** Runs the calls of one method under the lease that a {@link WithLease} describes. */
final class LeasedMethod {
    private final AnnotatedMethod method;
    private final Supplier<Namespace> namespace;
    private final List<PathTemplate> paths;
    private final Scope scope;
    private final Mode mode;
    private final boolean isCached;
    private final boolean releasesEarly;
    private final @Nullable Duration ttl;
    private final @Nullable Duration waitTimeout;
    private final String label;
    /** Whether its declared result leaves open that the work goes on. */
    private final boolean mayReturnLateResult;

    /** Throws an {@link IllegalStateException} if the annotation can't work. */
    LeasedMethod(
            AnnotatedMethod method, WithLease options, ConfigurableBeanFactory beans, Supplier<Namespace> namespace) {
        method.requireUsable();
        Class<?> result = method.method().getReturnType();
        this.method = method;
        this.namespace = namespace;
        this.scope = options.prefix() ? Scope.PREFIX : Scope.ELEMENT;
        this.mode = options.shared() ? Mode.SHARED : Mode.EXCLUSIVE;
        this.isCached = options.cached();
        this.releasesEarly = options.releasingEarly();
        this.mayReturnLateResult = result == Object.class || Future.class.isAssignableFrom(result);
        try {
            this.paths = Stream.of(options.value())
                    .map(path -> new PathTemplate(resolved(path, beans), method, Arguments.of(method), beans))
                    .toList();
            this.ttl = duration("ttl", resolved(options.ttl(), beans));
            this.waitTimeout = duration("waitTimeout", resolved(options.waitTimeout(), beans));
            this.label = options.label().isEmpty()
                    ? method.type().getSimpleName() + "." + method.method().getName()
                    : resolved(options.label(), beans);
            checkOptions();
        } catch (IllegalArgumentException | ArithmeticException | ExpressionException e) {
            throw method.refusal(String.valueOf(e.getMessage()), e);
        }
    }

    static String resolved(String text, ConfigurableBeanFactory beans) {
        return Objects.requireNonNullElse(beans.resolveEmbeddedValue(text), "");
    }

    private static @Nullable Duration duration(String option, String text) {
        try {
            return text.isBlank() ? null : DurationFormatterUtils.detectAndParse(text.strip());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    option + " is \"" + text + "\", but must be a time such as 500ms or 30s", e);
        }
    }

    /** By the cluster's rules. */
    private void checkOptions() {
        if (label.contains("#{")) {
            throw new IllegalArgumentException(
                    "the label \"" + label + "\" has an expression, but only a path can. Name a fixed text");
        }
        if (ttl != null && ttl.toMillis() == 0) {
            throw new IllegalArgumentException(
                    "ttl is 0, but must be from 100 ms to a day; without it, the lease lasts as long as the call");
        }
        List<Target> targets = IntStream.range(0, paths.size())
                .mapToObj(number -> Target.element("/" + number))
                .toList();
        new LeaseCommand.Acquire(
                "any",
                targets,
                ttl == null ? 0 : ttl.toMillis(),
                waitTimeout == null ? 0 : waitTimeout.toMillis(),
                label,
                isCached,
                0);
    }

    /** @param body the rest of the invocation */
    @Nullable
    Object invoke(MethodInvocation invocation, Callable<@Nullable Object> body) throws Exception {
        Set<Target> targets = new LinkedHashSet<>();
        for (PathTemplate template : paths) {
            template.fill(invocation.getArguments()).forEach(path -> targets.add(new Target(path, scope, mode)));
        }
        if (targets.isEmpty()) { // of an empty collection
            return body.call();
        }
        try {
            return request(targets)
                    .call(lease -> Optional.ofNullable(proceed(body, lease)))
                    .orElse(null);
        } catch (InterruptedException e) {
            if (ReflectionUtils.declaresException(invocation.getMethod(), InterruptedException.class)) {
                throw e;
            }
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the call of " + method.name() + " was interrupted", e);
        }
    }

    private LeaseRequest request(Set<Target> targets) {
        Namespace source = releasesEarly ? namespace.get().releasingEarly() : namespace.get();
        LeaseRequest request = source.leaseAll(targets.toArray(Target[]::new)).label(label);
        request = isCached ? request.cached() : request;
        request = ttl == null ? request : request.ttl(ttl);
        return waitTimeout == null ? request : request.waitTimeout(waitTimeout);
    }

    @SuppressWarnings("try") // the call is used through its thread
    private @Nullable Object proceed(Callable<@Nullable Object> body, LeaseContext lease) throws Exception {
        try (LeasedCall call = LeasedCall.begin(lease, null)) {
            Object result = body.call();
            if (mayReturnLateResult && result != null && isRunning(result)) {
                throw method.refusalOfResult(result.getClass());
            }
            return result;
        }
    }

    private static boolean isRunning(Object result) {
        return result instanceof Future<?> future ? !future.isDone() : AnnotatedMethod.isLate(result.getClass());
    }
}
