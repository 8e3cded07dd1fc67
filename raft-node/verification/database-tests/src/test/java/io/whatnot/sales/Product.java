package io.whatnot.sales;

import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** It has no version, so only the lock protects it. A sale takes one from its stock, or from its shelf. */
@Entity
public class Product {
    @Id
    int id;

    int stock;

    @Embedded
    Shelf shelf;

    @Embeddable
    static class Shelf {
        int shown;
    }
}
