package com.example.slice;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.springframework.boot.autoconfigure.SpringBootApplication;

@SpringBootApplication
class Shop {
    @Entity(name = "Item")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Item {
        @Id
        long id;
    }
}
