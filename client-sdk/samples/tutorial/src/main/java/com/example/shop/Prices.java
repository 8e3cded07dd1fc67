package com.example.shop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Each instance keeps prices in its own memory. A change removes the old price from all of them. */
@RestController
class Prices {
    private static final Logger LOG = LoggerFactory.getLogger(Prices.class);

    private final JdbcClient database;

    Prices(JdbcClient database) {
        this.database = database;
    }

    @GetMapping("/price/{name}")
    @Cacheable("prices")
    String price(@PathVariable String name) {
        LOG.info("Reading a price from the database");
        return database.sql("select price from product where name = ?")
                .param(name).query(Integer.class).single() + " EUR\n";
    }

    @PutMapping("/price/{name}")
    @CacheEvict(cacheNames = "prices", key = "#name")
    void change(@PathVariable String name, @RequestParam int to) {
        database.sql("update product set price = ? where name = ?").params(to, name).update();
    }
}
