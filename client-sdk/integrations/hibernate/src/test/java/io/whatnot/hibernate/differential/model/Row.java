package io.whatnot.hibernate.differential.model;

import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.Version;

/** What most entities have. Programs rely on each entity's {@code name}. */
@MappedSuperclass
public abstract class Row {
    @Id
    Long id;

    String name;

    /** A row with optimistic locking. */
    @MappedSuperclass
    public abstract static class Versioned extends Row {
        @Version
        @Derived
        int version;
    }
}
