package io.whatnot.ledger;

import io.whatnot.spring.WhatnotCustomizer;
import jakarta.persistence.EntityManager;
import java.io.IOException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** A service that runs the {@link Workload} until its input ends. */
@SpringBootApplication
@EnableCaching
public class Ledger {
    public static void main(String[] args) throws IOException {
        Workload workload = SpringApplication.run(Ledger.class, args).getBean(Workload.class);
        workload.createAccountsIfMissing();
        for (int i = 0; i < 3; i++) {
            new Thread(workload::run).start();
        }
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    /** It stays behind its proxy. */
    @Bean
    static WhatnotCustomizer onlyTheGivenEndpoints() {
        return builder -> builder.followLeader(false);
    }

    /** A cache of Spring that loads from Hibernate's. */
    @Service
    static class Statements {
        private final EntityManager entities;

        Statements(EntityManager entities) {
            this.entities = entities;
        }

        @Cacheable("statements")
        @Transactional(readOnly = true)
        public long stampOf(int account) {
            return entities.find(Account.class, account).stamp;
        }

        @CacheEvict("statements")
        public void changes(int account) {}
    }
}
