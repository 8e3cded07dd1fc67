package io.whatnot.database;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.io.Serializable;

@Entity
public class Product implements Serializable {
    private static final long serialVersionUID = 1;

    @Id
    long id;

    long price;

    protected Product() {}
}
