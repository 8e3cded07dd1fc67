package io.whatnot.spring.leases;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotationPredicates;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;

/**
 * A method with one of the two annotations, and the rules that both have for it.
 *
 * @param type the class of the bean, which may inherit the method
 */
record AnnotatedMethod(Class<? extends Annotation> annotation, Method method, Class<?> type) {
    /** The results that are computed after the method has returned, besides the reactive ones. Those of Spring MVC are optional. */
    private static final List<Class<?>> LATE_RESULTS = Stream.<Class<?>>concat(
                    Stream.of(
                            Future.class,
                            CompletionStage.class,
                            Flow.Publisher.class,
                            Callable.class,
                            BaseStream.class),
                    Stream.of(
                                    "org.springframework.web.context.request.async.DeferredResult",
                                    "org.springframework.web.context.request.async.WebAsyncTask",
                                    "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
                                    "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody")
                            .filter(name -> ClassUtils.isPresent(name, AnnotatedMethod.class.getClassLoader()))
                            .map(name -> ClassUtils.resolveClassName(name, AnnotatedMethod.class.getClassLoader())))
            .toList();

    /** Throws unless a proxy can intercept it, and its work ends when it returns. */
    void requireUsable() {
        int forbidden = method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL);
        if (forbidden != 0) {
            throw refusal(
                    "a proxy can't intercept a " + Modifier.toString(forbidden) + " method. Remove that modifier",
                    null);
        }
        if (isLifecycleCallback()) {
            throw refusal(
                    "Spring calls it without a proxy when it starts or stops the bean. Call a method of another bean from it",
                    null);
        }
        if (declarations().count() > 1) {
            throw refusal("it has this annotation twice, and only one would count. Name all paths in one", null);
        }
        if (KotlinDetector.isSuspendingFunction(method)) {
            throw refusal("a suspending function goes on after the lease has ended. Use a blocking one", null);
        }
        Class<?> result = ResolvableType.forMethodReturnType(method, type).toClass();
        if (isLate(result) && !(isAsync() && Future.class.isAssignableFrom(result))) {
            throw refusalOfResult(result);
        }
    }

    private boolean isLifecycleCallback() {
        MergedAnnotations all = MergedAnnotations.from(method);
        return all.isPresent("jakarta.annotation.PostConstruct")
                || all.isPresent("jakarta.annotation.PreDestroy")
                || (InitializingBean.class.isAssignableFrom(type)
                        && method.getName().equals("afterPropertiesSet"));
    }

    /** The annotations of the nearest method that has any: this one, or one that it overrides. */
    private Stream<? extends MergedAnnotation<?>> declarations() {
        return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).stream(annotation)
                .filter(MergedAnnotationPredicates.firstRunOf(MergedAnnotation::getAggregateIndex));
    }

    /** The method on which the annotation is written. Its expressions use the names of that one's parameters. */
    Method declaringMethod() {
        return declarations().findFirst().map(MergedAnnotation::getSource).orElse(null) instanceof Method source
                ? source
                : method;
    }

    static boolean isLate(Class<?> result) {
        return LATE_RESULTS.stream().anyMatch(late -> late.isAssignableFrom(result))
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null;
    }

    boolean isAsync() {
        return AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(type, Async.class);
    }

    IllegalStateException refusalOfResult(Class<?> result) {
        return refusal(
                "it returns a " + result.getSimpleName()
                        + ", whose work may go on after the lease has ended. Return the finished"
                        + " result, or use lease(path).composeAsync(...). That lease must be around any reactive"
                        + " transaction: inside one, it would end before the commit",
                null);
    }

    IllegalStateException refusal(String why, @Nullable Throwable cause) {
        return new IllegalStateException(
                "@" + annotation.getSimpleName() + " on " + name() + " can't work: " + why, cause);
    }

    String name() {
        return ClassUtils.getQualifiedMethodName(method, type);
    }
}
