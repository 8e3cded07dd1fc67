package io.whatnot.compare.hibernate;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.Index;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Table;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.jspecify.annotations.Nullable;

/** An entity like a patient, with three inverse one-to-many collections. The owner, the collections and their elements are cached. */
@Entity(name = "Owner")
@Cache(usage = READ_WRITE, region = "owners")
class Owner {
    static final List<Class<?>> ENTITIES = List.of(Owner.class, Name.class, Address.class, Identifier.class);
    static final List<String> ELEMENT_TABLES = List.of("name", "address", "identifier");
    static final int COLLECTIONS = ELEMENT_TABLES.size();

    @Id
    int id;

    String remark = "";

    @OneToMany(mappedBy = "owner")
    @Cache(usage = READ_WRITE, region = "owners.names")
    Set<Name> names = new HashSet<>();

    @OneToMany(mappedBy = "owner")
    @Cache(usage = READ_WRITE, region = "owners.addresses")
    Set<Address> addresses = new HashSet<>();

    @OneToMany(mappedBy = "owner")
    @Cache(usage = READ_WRITE, region = "owners.identifiers")
    Set<Identifier> identifiers = new HashSet<>();

    Set<? extends Element> collection(int number) {
        return switch (number) {
            case 0 -> names;
            case 1 -> addresses;
            default -> identifiers;
        };
    }

    /** Maintains both sides, because Hibernate otherwise tells no provider that the collection has changed. */
    void insert(Session session, int collection, int elementId) {
        session.persist(
                switch (collection) {
                    case 0 -> add(names, new Name(), elementId);
                    case 1 -> add(addresses, new Address(), elementId);
                    default -> add(identifiers, new Identifier(), elementId);
                });
    }

    private <E extends Element> E add(Set<E> collection, E element, int elementId) {
        element.id = elementId;
        element.owner = this;
        collection.add(element);
        return element;
    }

    @MappedSuperclass
    abstract static class Element {
        static final String TEXT = "an element with a text of a usual length";

        @Id
        int id;

        @ManyToOne(fetch = FetchType.LAZY, optional = false)
        @Nullable
        Owner owner;

        /** The insert is the first. */
        int writes = 1;

        String text = TEXT;
    }

    @Entity(name = "Name")
    @Table(indexes = @Index(columnList = "owner_id"))
    @Cache(usage = READ_WRITE, region = "names")
    static class Name extends Element {}

    @Entity(name = "Address")
    @Table(indexes = @Index(columnList = "owner_id"))
    @Cache(usage = READ_WRITE, region = "addresses")
    static class Address extends Element {}

    @Entity(name = "Identifier")
    @Table(indexes = @Index(columnList = "owner_id"))
    @Cache(usage = READ_WRITE, region = "identifiers")
    static class Identifier extends Element {}
}
