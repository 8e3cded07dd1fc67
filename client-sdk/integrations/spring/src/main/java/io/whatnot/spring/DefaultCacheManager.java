package io.whatnot.spring;

import io.whatnot.client.Namespace;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.annotation.Configuration;

/** Declares the manager of {@link EnableCoherentCaching}, when all other beans are declared. */
final class DefaultCacheManager implements BeanDefinitionRegistryPostProcessor, SmartInitializingSingleton {
    /** As an annotation of {@link EnableCoherentCaching}, it would create no proxies. */
    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Annotations {}

    private @Nullable ConfigurableListableBeanFactory beans;

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        ConfigurableListableBeanFactory beans = (ConfigurableListableBeanFactory) registry;
        this.beans = beans;
        if (namesOf(CacheManager.class, beans).isEmpty()) {
            if (namesOf(Namespace.class, beans).isEmpty()) {
                throw new IllegalStateException(
                        "@EnableCoherentCaching needs a bean of the type io.whatnot.client.Namespace. Add a @Bean method that returns whatnot.namespace(\"shop\"), with the same name in all instances");
            }
            registry.registerBeanDefinition(
                    "cacheManager", new RootBeanDefinition(CoherentCacheManager.class, () -> managerIn(beans)));
        }
    }

    private static CoherentCacheManager managerIn(ConfigurableListableBeanFactory beans) {
        var namespace = beans.resolveNamedBean(Namespace.class);
        beans.registerDependentBean(namespace.getBeanName(), "cacheManager");
        return new CoherentCacheManager(namespace.getBeanInstance());
    }

    /** The declared type of a bean may be only {@code CacheManager}, so it looks when the beans exist. */
    @Override
    public void afterSingletonsInstantiated() {
        if (beans != null
                && namesOf(CoherentCacheManager.class, beans).isEmpty()
                && !namesOf(NoOpCacheManager.class, beans).equals(namesOf(CacheManager.class, beans))) {
            throw new IllegalStateException(
                    "the application has @EnableCoherentCaching, but defines its own CacheManager "
                            + namesOf(CacheManager.class, beans)
                            + ", whose caches are not coherent. Remove that bean. If it uses a"
                            + " CoherentCacheManager, make that a bean too. To keep your caches as they are, use @EnableCaching");
        }
    }

    private static List<String> namesOf(Class<?> type, ConfigurableListableBeanFactory beans) {
        return List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false));
    }
}
