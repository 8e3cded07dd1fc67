package io.whatnot.spring.leases;

import io.whatnot.client.Namespace;
import io.whatnot.spring.RunOnce;
import io.whatnot.spring.WithLease;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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

    private final ConfigurableListableBeanFactory beans;
    private final Set<Class<?>> read = ConcurrentHashMap.newKeySet();
    private final Map<MethodClassKey, LeasedMethod> methods = new ConcurrentHashMap<>();
    /** The name of some annotated method; null if there is none. */
    private volatile @Nullable String annotated;

    AnnotatedBeans(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Class<?> type = ClassUtils.getUserClass(bean);
        if (!read.contains(type)
                && !Proxy.isProxyClass(type)
                && AnnotationUtils.isCandidateClass(type, List.of(WithLease.class, RunOnce.class))) {
            if (isAnnotated(type)) {
                throw new IllegalStateException("@WithLease and @RunOnce can't work on the class " + type.getName()
                        + ", also inside another annotation. Put them on its methods");
            }
            MethodIntrospector.selectMethods(type, (ReflectionUtils.MethodFilter) AnnotatedBeans::isAnnotated)
                    .forEach(method -> check(method, type));
            read.add(type);
        }
        return bean;
    }

    private static boolean isAnnotated(AnnotatedElement element) {
        return AnnotatedElementUtils.hasAnnotation(element, WithLease.class)
                || AnnotatedElementUtils.hasAnnotation(element, RunOnce.class);
    }

    private void check(Method method, Class<?> type) {
        annotated = ClassUtils.getQualifiedMethodName(method, type);
        if (AnnotatedElementUtils.hasAnnotation(method, WithLease.class)) {
            leased(method, type);
        }
        if (AnnotatedElementUtils.hasAnnotation(method, RunOnce.class)) {
            JobScheduling.check(new AnnotatedMethod(RunOnce.class, method, type), beans);
        }
    }

    /** @param called the method of the class, or of one of its interfaces */
    LeasedMethod leased(Method called, Class<?> type) {
        return methods.computeIfAbsent(new MethodClassKey(called, type), first -> {
            AnnotatedMethod method = Proxy.isProxyClass(type) // as for a repository of Spring Data
                    ? new AnnotatedMethod(WithLease.class, called, called.getDeclaringClass())
                    : new AnnotatedMethod(WithLease.class, AopUtils.getMostSpecificMethod(called, type), type);
            return new LeasedMethod(method, beans, namespace);
        });
    }

    boolean hasLeasedMethods() {
        return !methods.isEmpty();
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
