package io.whatnot.spring.leases;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.SubPath;
import io.whatnot.spring.RunOnce;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.expression.ExpressionException;
import org.springframework.util.ClassUtils;

/** The paths of the jobs of all beans. Each is fixed when its bean has been initialized. */
final class JobPaths {
    private final ConfigurableListableBeanFactory beans;

    /** By the beans behind their proxies. Guarded by this object. */
    private final IdentityHashMap<Object, Map<Method, String>> paths = new IdentityHashMap<>();

    JobPaths(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Throws an {@link IllegalStateException} if the job has no valid path. */
    void add(AnnotatedMethod job, Object bean, String beanName) {
        String named = Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(job.method(), RunOnce.class))
                .value();
        String path;
        try {
            path = named.isEmpty() ? byDefault(job, beanName) : filled(named, job, bean, beanName);
        } catch (IllegalArgumentException | ExpressionException e) {
            throw job.refusal(String.valueOf(e.getMessage()), e);
        }
        synchronized (this) {
            paths.computeIfAbsent(behindProxies(bean), _ -> new HashMap<>()).put(job.method(), path);
        }
    }

    private String byDefault(AnnotatedMethod job, String beanName) {
        boolean hasTwin = Stream.of(beans.getBeanNamesForType(job.type(), true, false))
                .filter(name -> !name.equals(beanName)
                        && !name.equals("scopedTarget." + beanName)
                        && !beanName.equals("scopedTarget." + name))
                .map(name -> beans.getType(name, false))
                .anyMatch(type -> type != null && ClassUtils.getUserClass(type) == job.type());
        return "/jobs/" + SubPath.escape(job.name()) + (hasTwin ? "/" + SubPath.escape(beanName) : "");
    }

    private String filled(String template, AnnotatedMethod job, Object bean, String beanName) {
        List<AbsolutePath> filled = new PathTemplate(
                        LeasedMethod.resolved(template, beans), job, Arguments.ofJob(job), beans)
                .fill(new Object[] {beanName, bean});
        if (filled.size() != 1) {
            throw new IllegalArgumentException(
                    "\"" + template + "\" gives " + filled.size() + " paths, but a job needs one");
        }
        AbsolutePath path = filled.getFirst();
        if (path.depth() == AbsolutePath.DEPTH_MAX
                || path.toString().getBytes(StandardCharsets.UTF_8).length
                        > AbsolutePath.BYTES_MAX - SubPath.BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the job keeps elements below its path, so that must be shorter than \"" + template + "\"");
        }
        return path.toString();
    }

    /** @param called the method of the bean's class, or of one of its interfaces */
    synchronized String of(Object bean, Method called) {
        Object target = behindProxies(bean);
        Method method = AopUtils.getMostSpecificMethod(called, ClassUtils.getUserClass(target));
        String path = paths.getOrDefault(target, Map.of()).get(method);
        if (path == null) {
            throw new IllegalStateException("@RunOnce on " + ClassUtils.getQualifiedMethodName(method)
                    + " can't work before its bean is initialized, or on a proxy without a class of its own");
        }
        return path;
    }

    private static Object behindProxies(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : behindProxies(target);
    }
}
