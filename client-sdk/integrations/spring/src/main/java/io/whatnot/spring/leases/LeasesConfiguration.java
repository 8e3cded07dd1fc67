package io.whatnot.spring.leases;

import org.springframework.aop.config.AopConfigUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Role;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/** The beans behind the two annotations, for the starter and for {@code @EnableLeases}. */
@Configuration(proxyBeanMethods = false)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
@Import(LeasesConfiguration.Registrar.class)
public class LeasesConfiguration {
    /** For Spring. */
    public LeasesConfiguration() {}

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotatedBeans whatnotAnnotatedBeans(ConfigurableListableBeanFactory beans) {
        return new AnnotatedBeans(beans);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LeaseAdvisor whatnotLeaseAdvisor(AnnotatedBeans annotated, ConfigurableListableBeanFactory beans) {
        return new LeaseAdvisor(annotated, beans);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static JobScheduling.Installer whatnotJobSchedulingInstaller() {
        return new JobScheduling.Installer();
    }

    /** Declares a bean whose constructor takes the ones above. */
    static void declare(BeanDefinitionRegistry registry, String name, Class<?> type) {
        RootBeanDefinition bean = new RootBeanDefinition(type);
        bean.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
        bean.setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR);
        bean.setNonPublicAccessAllowed(false); // AOT needs a single constructor
        registry.registerBeanDefinition(name, bean);
    }

    /** Declares what a {@code @Bean} method can't without Spring Boot's conditions. */
    static final class Registrar implements ImportBeanDefinitionRegistrar {
        @Override
        public void registerBeanDefinitions(AnnotationMetadata importer, BeanDefinitionRegistry registry) {
            AopConfigUtils.registerAutoProxyCreatorIfNecessary(registry);
            if (ClassUtils.isPresent(
                    "org.springframework.transaction.ConfigurableTransactionManager",
                    getClass().getClassLoader())) {
                declare(registry, "whatnotTransactionWatch", TransactionWatch.class);
            }
        }
    }
}
