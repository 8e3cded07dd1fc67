package io.whatnot.spring;

import io.whatnot.cache.internal.TenantKey;
import io.whatnot.spring.cache.Tenants;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.hibernate.SharedSessionContract;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Role;
import org.springframework.core.PriorityOrdered;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Finds the beans that know the tenant of a thread. Any of them may be lazy, or may need a cache itself, so it waits until they exist. */
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
final class TenantWatch implements BeanPostProcessor, SmartInitializingSingleton, PriorityOrdered, BeanFactoryAware {
    private static final boolean HAS_HIBERNATE =
            has("org.hibernate.SessionFactory") && has("org.springframework.orm.jpa.EntityManagerFactoryInfo");

    private static final String REACTIVE_ROUTER =
            "org.springframework.r2dbc.connection.lookup.AbstractRoutingConnectionFactory";

    final Tenants tenants = new Tenants();
    private final List<Object> units = new CopyOnWriteArrayList<>();
    private volatile boolean hasStarted;

    private @Nullable ListableBeanFactory factory;

    /** It is created before Spring can inject anything. */
    @Override
    public void setBeanFactory(BeanFactory given) {
        ListableBeanFactory beans = (ListableBeanFactory) given;
        factory = beans;
        if (BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, CurrentTenant.class, false, false).length > 0) {
            tenants.give(() -> TenantKey.UNKNOWN);
        }
    }

    private static boolean has(String type) {
        return ClassUtils.isPresent(type, TenantWatch.class.getClassLoader());
    }

    /** Another post-processor may hide a bean afterwards. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        see(bean);
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        ListableBeanFactory beans = Objects.requireNonNull(factory);
        beans.getBeanProvider(CurrentTenant.class).ifAvailable(given -> tenants.give(given::get));
        DataSourceWatch.forEachSingleton(beans, (name, bean) -> see(bean));
        hasStarted = true;
        units.forEach(unit -> Resolvers.addOfUnit(unit, tenants));
    }

    private void see(Object bean) {
        if (bean instanceof CurrentTenant given && !hasStarted) {
            tenants.give(given::get);
        } else if (bean instanceof CoherentCacheManager manager) {
            manager.tenants(tenants);
        } else if (bean instanceof DataSource) {
            DataSourceChain.of(List.of(bean)).addRoutersTo(tenants);
        } else if (HAS_HIBERNATE && Resolvers.isUnit(bean)) {
            if (hasStarted) {
                Resolvers.addOfUnit(bean, tenants);
            } else {
                units.add(bean); // it may still start in the background
            }
        } else if (DataSourceChain.hasSuperclass(bean, REACTIVE_ROUTER)) {
            tenants.suspect("an AbstractRoutingConnectionFactory chooses the database by Reactor's context");
        }
        if (HAS_HIBERNATE) {
            Resolvers.addIfOne(bean, tenants);
        }
    }

    /** A class of its own, because Hibernate may be absent. */
    private static final class Resolvers {
        static boolean isUnit(Object bean) {
            return bean instanceof AbstractEntityManagerFactoryBean;
        }

        static void addIfOne(Object bean, Tenants tenants) {
            if (bean instanceof CurrentTenantIdentifierResolver<?> resolver) {
                tenants.addResolver(resolver, resolver::resolveCurrentTenantIdentifier);
            }
        }

        static void addOfUnit(Object bean, Tenants tenants) {
            AbstractEntityManagerFactoryBean unit = (AbstractEntityManagerFactoryBean) bean;
            if (unit.getNativeEntityManagerFactory() instanceof SessionFactoryImplementor factory
                    && factory.getCurrentTenantIdentifierResolver() != null) {
                CurrentTenantIdentifierResolver<?> resolver = factory.getCurrentTenantIdentifierResolver();
                EntityManagerFactory key = Objects.requireNonNull(unit.getObject());
                tenants.addResolver(unit, () -> tenantOf(resolver, key));
            }
        }

        /** An open session keeps the tenant with which it has begun. */
        private static @Nullable Object tenantOf(
                CurrentTenantIdentifierResolver<?> resolver, EntityManagerFactory unit) {
            if (TransactionSynchronizationManager.getResource(unit) instanceof EntityManagerHolder holder
                    && holder.getEntityManager().getDelegate() instanceof SharedSessionContract session) {
                Object own = session.getTenantIdentifierValue();
                try {
                    return Objects.equals(own, resolver.resolveCurrentTenantIdentifier()) ? own : TenantKey.UNKNOWN;
                } catch (RuntimeException noTenant) {
                    return TenantKey.UNKNOWN;
                }
            }
            return resolver.resolveCurrentTenantIdentifier();
        }
    }
}
