package io.whatnot.database;

import io.whatnot.spring.WhatnotCustomizer;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.context.annotation.Bean;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** The service under test. Requests below {@code /open} have {@code open-in-view}, and those below {@code /closed} don't. */
@SpringBootApplication
@EnableCaching
public class Shop {
    public static void main(String[] args) throws IOException {
        SpringApplication.run(Shop.class, args);
        System.in.readAllBytes(); // so that it ends with the test
        Runtime.getRuntime().halt(0);
    }

    /** It stays behind its proxy. */
    @Bean
    static WhatnotCustomizer onlyTheGivenEndpoint() {
        return builder -> builder.followLeader(false);
    }

    /** Each product has its own cache, so that the right result for one can't hide a wrong one for another. */
    @Bean
    CacheResolver ofProduct(CacheManager caches) {
        return call -> List.of(caches.getCache("product-" + call.getArgs()[0]));
    }

    @Bean
    WebMvcConfigurer openInView(EntityManagerFactory factory) {
        OpenEntityManagerInViewInterceptor interceptor = new OpenEntityManagerInViewInterceptor();
        interceptor.setEntityManagerFactory(factory);
        return new WebMvcConfigurer() {
            @Override
            public void addInterceptors(InterceptorRegistry registry) {
                registry.addWebRequestInterceptor(interceptor).addPathPatterns("/open/**");
            }
        };
    }

    @Bean
    @SuppressWarnings("serial") // never serialized
    PlatformTransactionManager transactionManager(EntityManagerFactory factory) {
        return new JpaTransactionManager(factory) {
            @Override
            protected void doCommit(DefaultTransactionStatus status) {
                Gate.pass(Step.CHECKED);
                super.doCommit(status);
                Gate.pass(Step.COMMITTED);
            }
        };
    }

    /** Has its own transactions, as a repository of Spring Data does. */
    @Component
    @Transactional
    static class Repository {
        private final EntityManager entities;

        Repository(EntityManager entities) {
            this.entities = entities;
        }

        public Product find(long id) {
            return entities.find(Product.class, id);
        }

        public void raise(long id) {
            find(id).price++;
            entities.flush();
            Gate.pass(Step.CHANGED);
        }
    }

    @Component
    static class Catalog {
        private final AtomicLong loads = new AtomicLong();
        private final Repository repository;

        Catalog(Repository repository) {
            this.repository = repository;
        }

        @Cacheable(cacheResolver = "ofProduct")
        public Product find(long id) {
            loads.incrementAndGet();
            return repository.find(id);
        }

        @CacheEvict(cacheResolver = "ofProduct")
        public void raise(long id) {
            repository.raise(id);
        }

        public long loads() {
            return loads.get();
        }
    }

    @RestController
    record Routes(Catalog catalog, Repository repository, PlatformTransactionManager transactions) {
        /** @param scopes from the outside to the inside */
        private <T> T within(List<Propagation> scopes, Supplier<T> work) {
            if (scopes.isEmpty()) {
                return work.get();
            }
            TransactionTemplate template = new TransactionTemplate(transactions);
            template.setPropagationBehavior(scopes.get(0).value());
            return template.execute(status -> within(scopes.subList(1, scopes.size()), work));
        }

        @GetMapping("/*/price")
        long price(
                @RequestParam("id") long id,
                @RequestParam(name = "scopes", defaultValue = "") List<Propagation> scopes) {
            return within(scopes, () -> catalog.find(id).price);
        }

        @PostMapping("/*/raise")
        void raise(
                @RequestParam("id") long id,
                @RequestParam(name = "scopes", defaultValue = "") List<Propagation> scopes,
                @RequestParam(name = "step", required = false) Step step) {
            Gate.holdAt(step);
            within(scopes, () -> {
                catalog.raise(id);
                return id;
            });
        }

        /** Changes what the cache has returned, and saves nothing. */
        @PostMapping("/*/scribble")
        void scribble(@RequestParam("id") long id) {
            catalog.find(id).price = -1;
        }

        @GetMapping("/*/uncached")
        long uncached(@RequestParam("id") long id) {
            return repository.find(id).price;
        }

        @GetMapping("/loads")
        long loads() {
            return catalog.loads();
        }

        @GetMapping("/held")
        int held() {
            return Gate.held();
        }

        @PostMapping("/go")
        void go() {
            Gate.open();
        }
    }
}
