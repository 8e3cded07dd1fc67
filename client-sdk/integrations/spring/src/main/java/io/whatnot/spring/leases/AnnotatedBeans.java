package io.whatnot.spring.leases;

import io.whatnot.client.Namespace;
import io.whatnot.spring.RunOnce;
import io.whatnot.spring.WithLease;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodClassKey;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/** Reads the annotations of each bean before it gets its proxy, so that one which can't work stops the start. */
public final class AnnotatedBeans implements BeanPostProcessor, SmartInitializingSingleton, PriorityOrdered {
    /** It is looked up late, because the client may need beans that have the annotations. */
    final Supplier<Namespace> namespace = SingletonSupplier.of(this::findNamespace);

    final JobPaths jobPaths;

    private final ConfigurableListableBeanFactory beans;
    private final Map<Class<?>, List<AnnotatedMethod>> jobsByClass = new ConcurrentHashMap<>();
    private final Map<MethodClassKey, Annotations> methods = new ConcurrentHashMap<>();

    /** @param job null without {@link RunOnce} */
    private record Annotations(
            List<LeasedMethod> withLease, @Nullable AnnotatedMethod job) {}

    /** The name of some annotated method; null if there is none. */
    private volatile @Nullable String annotated;

    AnnotatedBeans(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.jobPaths = new JobPaths(beans);
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Class<?> type = ClassUtils.getUserClass(bean);
        if (!Proxy.isProxyClass(type)
                && AnnotationUtils.isCandidateClass(type, List.of(WithLease.class, RunOnce.class))) {
            jobsByClass.computeIfAbsent(type, this::check).forEach(job -> jobPaths.add(job, bean, name));
        }
        return bean;
    }

    private static boolean isAnnotated(AnnotatedElement element) {
        return AnnotatedElementUtils.hasAnnotation(element, WithLease.class)
                || AnnotatedElementUtils.hasAnnotation(element, RunOnce.class);
    }

    /** Checks the annotations of a class, and returns its jobs. */
    private List<AnnotatedMethod> check(Class<?> type) {
        if (isAnnotated(type)) {
            throw new IllegalStateException("@WithLease and @RunOnce can't work on the class " + type.getName()
                    + ", also inside another annotation. Put them on its methods");
        }
        List<AnnotatedMethod> jobs = new ArrayList<>();
        for (Method method :
                MethodIntrospector.selectMethods(type, (ReflectionUtils.MethodFilter) AnnotatedBeans::isAnnotated)) {
            annotated = ClassUtils.getQualifiedMethodName(method, type);
            AnnotatedMethod job = annotationsOf(method, type).job;
            if (job != null) {
                JobScheduling.check(job, beans);
                jobs.add(job);
            }
        }
        return jobs;
    }

    /** The leases of a call, outermost first. A job's own lease comes first, as in its firings. */
    List<LeasedMethod> leasesOf(Method called, Object bean) {
        Annotations found = annotationsOf(called, ClassUtils.getUserClass(AopUtils.getTargetClass(bean)));
        if (found.job == null) {
            return found.withLease;
        }
        WithLease onItsPath = AnnotationUtils.synthesizeAnnotation(
                Map.of("value", new String[] {jobPaths.of(bean, called)}), WithLease.class, null);
        List<LeasedMethod> leases = new ArrayList<>(found.withLease);
        leases.addFirst(new LeasedMethod(found.job, onItsPath, beans, namespace));
        return leases;
    }

    /** @param called the method of the class, or of one of its interfaces */
    private Annotations annotationsOf(Method called, Class<?> type) {
        return methods.computeIfAbsent(new MethodClassKey(called, type), first -> {
            boolean isProxy = Proxy.isProxyClass(type); // as for a repository of Spring Data
            Method method = isProxy ? called : AopUtils.getMostSpecificMethod(called, type);
            Class<?> owner = isProxy ? called.getDeclaringClass() : type;
            WithLease options = AnnotatedElementUtils.findMergedAnnotation(method, WithLease.class);
            return new Annotations(
                    options == null
                            ? List.of()
                            : List.of(new LeasedMethod(
                                    new AnnotatedMethod(WithLease.class, method, owner), options, beans, namespace)),
                    AnnotatedElementUtils.hasAnnotation(method, RunOnce.class)
                            ? new AnnotatedMethod(RunOnce.class, method, owner)
                            : null);
        });
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (annotated != null) {
            Objects.requireNonNull(namespace.get());
        }
    }

    private Namespace findNamespace() {
        try {
            return beans.getBean(Namespace.class);
        } catch (NoSuchBeanDefinitionException e) {
            throw new IllegalStateException(
                    "@WithLease and @RunOnce, as on " + annotated + ", need one bean of the type "
                            + Namespace.class.getName()
                            + ". Set whatnot.namespace, or declare such a bean; if you have several, mark one as @Primary",
                    e);
        }
    }
}
