package io.whatnot.hibernate.differential.model;

import jakarta.persistence.Column;
import jakarta.persistence.ConstraintMode;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ForeignKey;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.PrimaryKeyJoinColumn;
import jakarta.persistence.Version;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.annotations.Any;
import org.hibernate.annotations.AnyDiscriminatorValue;
import org.hibernate.annotations.AnyKeyJavaClass;
import org.hibernate.annotations.Fetch;
import org.hibernate.annotations.FetchMode;
import org.hibernate.annotations.NotFound;
import org.hibernate.annotations.NotFoundAction;
import org.hibernate.annotations.OnDelete;
import org.hibernate.annotations.OnDeleteAction;

/** References to one entity. */
public final class Associations {
    private Associations() {}

    @Entity(name = "Maker")
    public static class Maker extends Row {}

    @Entity(name = "Gadget")
    public static class Gadget extends Row.Versioned {
        @ManyToOne
        Maker maker;

        @ManyToOne(fetch = FetchType.LAZY)
        Maker seller;

        @ManyToOne
        @Fetch(FetchMode.SELECT)
        Gadget successor;
    }

    @Entity(name = "Garage")
    public static class Garage extends Row {
        @OneToMany(mappedBy = "garage")
        Set<Car> cars = new HashSet<>();
    }

    @Entity(name = "Car")
    public static class Car extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @JoinTable(name = "parking")
        Garage garage;
    }

    @Entity(name = "Citizen")
    public static class Citizen extends Row {
        @OneToOne(mappedBy = "citizen")
        @Derived
        Passport passport;
    }

    @Entity(name = "Passport")
    public static class Passport extends Row {
        @OneToOne(fetch = FetchType.LAZY)
        Citizen citizen;
    }

    @Entity(name = "Customer")
    public static class Customer extends Row {
        Integer visits;

        @OneToOne(mappedBy = "customer")
        @Derived
        Profile profile;
    }

    @Entity(name = "Profile")
    public static class Profile extends Row {
        @MapsId
        @OneToOne
        Customer customer;
    }

    @Entity(name = "Pilot")
    public static class Pilot extends Row {
        @OneToOne
        @PrimaryKeyJoinColumn
        @Derived
        Logbook logbook;
    }

    @Entity(name = "Logbook")
    public static class Logbook extends Row {}

    @Entity(name = "Manual")
    public static class Manual extends Row {
        @Version
        @Derived
        int version = -1;

        @OneToMany(mappedBy = "manual", fetch = FetchType.EAGER)
        @NotStored
        Set<Figure> figures = new HashSet<>();
    }

    @Entity(name = "Figure")
    @NotStored
    public static class Figure extends Row {
        @ManyToOne
        Manual manual;
    }

    @Entity(name = "Supplier")
    public static class Supplier extends Row {
        @Column(unique = true)
        Long code;

        @OneToMany(mappedBy = "supplier")
        @NotStored
        Set<Delivery> deliveries = new HashSet<>();
    }

    @Entity(name = "Delivery")
    @NotStored
    public static class Delivery extends Row {
        @ManyToOne
        @JoinColumn(
                name = "supplier",
                referencedColumnName = "code",
                foreignKey = @ForeignKey(ConstraintMode.NO_CONSTRAINT))
        Supplier supplier;
    }

    @Entity(name = "Page")
    public static class Page extends Row {}

    @Entity(name = "Bookmark")
    public static class Bookmark extends Row {
        @ManyToOne
        @NotFound(action = NotFoundAction.IGNORE)
        Page page;
    }

    @Entity(name = "Photo")
    public static class Photo extends Row {}

    @Entity(name = "Clip")
    public static class Clip extends Row {}

    @Entity(name = "Remark")
    @NotStored
    public static class Remark extends Row {
        @Any
        @AnyKeyJavaClass(Long.class)
        @AnyDiscriminatorValue(discriminator = "p", entity = Photo.class)
        @AnyDiscriminatorValue(discriminator = "c", entity = Clip.class)
        @Column(name = "kind")
        @JoinColumn(name = "subject")
        Row subject;
    }

    @Entity(name = "Forum")
    public static class Forum extends Row {
        @OneToMany(mappedBy = "forum")
        Set<Topic> topics = new HashSet<>();
    }

    @Entity(name = "Topic")
    public static class Topic extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Forum forum;

        @ElementCollection
        @OnDelete(action = OnDeleteAction.CASCADE)
        Set<String> tags = new HashSet<>();
    }

    @Entity(name = "Quote")
    public static class Quote extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.SET_NULL)
        Topic topic;
    }
}
