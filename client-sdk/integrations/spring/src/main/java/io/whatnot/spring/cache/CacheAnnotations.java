package io.whatnot.spring.cache;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cache.interceptor.BeanFactoryCacheOperationSourceAdvisor;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.cache.interceptor.SimpleCacheErrorHandler;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** What an application has set up for Spring's annotations of caching. */
public record CacheAnnotations(ConfigurableListableBeanFactory beans) {
    /** Whether they are enabled, but no {@code CoherentCacheAdvice} sees their calls. */
    public boolean lackAdvice() {
        return beans.getBeanNamesForType(CacheAspectSupport.class, false, false).length > 0
                && beans.getBeanProvider(BeanFactoryCacheOperationSourceAdvisor.class, false).stream()
                        .noneMatch(advisor -> advisor.getAdvice() instanceof CacheCalls);
    }

    public CacheErrorHandler errorHandler() {
        return beans.getBeanProvider(CacheAspectSupport.class, false).stream()
                .findFirst()
                .map(CacheAspectSupport::getErrorHandler)
                .orElseGet(SimpleCacheErrorHandler::new);
    }

    /** The caches that the methods of beans name, except those of a manager or a resolver of their own. */
    public Set<String> cacheNames() {
        return evictedByName().keySet();
    }

    /** For each of them, whether an annotation evicts from it. */
    public Map<String, Boolean> evictedByName() {
        Map<String, Boolean> names = new LinkedHashMap<>();
        for (CacheOperationSource source : beans.getBeanProvider(CacheOperationSource.class, false)) {
            for (String bean : beans.getBeanNamesForType(Object.class, true, false)) {
                Class<?> type = AutoProxyUtils.determineTargetClass(beans, bean);
                if (type != null && source.isCandidateClass(type)) {
                    addNames(source, ClassUtils.getUserClass(type), names);
                }
            }
        }
        return names;
    }

    private static void addNames(CacheOperationSource source, Class<?> type, Map<String, Boolean> names) {
        ReflectionUtils.doWithMethods(type, method -> {
            Iterable<CacheOperation> operations = source.getCacheOperations(method, type);
            for (CacheOperation operation : operations == null ? Set.<CacheOperation>of() : operations) {
                if (operation.getCacheManager().isEmpty()
                        && operation.getCacheResolver().isEmpty()) {
                    boolean evicts = !(operation instanceof CacheableOperation);
                    operation.getCacheNames().forEach(name -> names.merge(name, evicts, Boolean::logicalOr));
                }
            }
        });
    }
}
