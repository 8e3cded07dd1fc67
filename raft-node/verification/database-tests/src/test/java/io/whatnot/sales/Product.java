package io.whatnot.sales;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** It has no version, so only the lock protects its stock. */
@Entity
public class Product {
    @Id
    int id;

    int stock;
}
