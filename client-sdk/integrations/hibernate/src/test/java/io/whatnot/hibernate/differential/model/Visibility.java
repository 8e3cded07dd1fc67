package io.whatnot.hibernate.differential.model;

import io.whatnot.hibernate.differential.CurrentUser;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.annotations.ParamDef;
import org.hibernate.annotations.SQLDelete;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.SoftDelete;
import org.hibernate.annotations.TenantId;

/** Rows that a session must not see. */
public final class Visibility {
    private Visibility() {}

    @Entity(name = "Ledger")
    public static class Ledger extends Row {
        @TenantId
        @Derived
        String tenant;

        @OneToMany(mappedBy = "ledger")
        @NotStored(since = 7)
        Set<Booking> bookings = new HashSet<>();
    }

    @Entity(name = "Booking")
    public static class Booking extends Row {
        @TenantId
        @Derived
        String tenant;

        @ManyToOne(fetch = FetchType.LAZY)
        Ledger ledger;

        @ManyToOne
        Tariff tariff;
    }

    /** All tenants share it. */
    @Entity(name = "Tariff")
    public static class Tariff extends Row {
        @OneToMany(mappedBy = "tariff")
        @NotStored(since = 7)
        Set<Booking> bookings = new HashSet<>();
    }

    /** All tenants share it, but it refers to the row of one. */
    @Entity(name = "Audit")
    @NotStored
    public static class Audit extends Row {
        @ManyToOne
        Ledger ledger;
    }

    @Entity(name = "Secret")
    @FilterDef(
            name = "own",
            defaultCondition = "name = :user",
            autoEnabled = true,
            parameters = @ParamDef(name = "user", type = String.class, resolver = CurrentUser.class))
    @Filter(name = "own")
    public static class Secret extends Row {}

    @Entity(name = "Shop")
    @FilterDef(
            name = "named",
            defaultCondition = "name = :name",
            parameters = @ParamDef(name = "name", type = String.class))
    public static class Shop extends Row {
        @OneToMany(mappedBy = "shop")
        @Filter(name = "named")
        Set<Offer> offers = new HashSet<>();

        @ManyToOne
        Offer best;
    }

    @Entity(name = "Offer")
    @FilterDef(
            name = "strict",
            defaultCondition = "name = :name",
            applyToLoadByKey = true,
            parameters = @ParamDef(name = "name", type = String.class))
    @Filter(name = "strict")
    @Filter(name = "named")
    @NaturalIdCache
    public static class Offer extends Row {
        @NaturalId
        Long code;

        @ManyToOne(fetch = FetchType.LAZY)
        Shop shop;
    }

    @Entity(name = "Club")
    public static class Club extends Row {
        @OneToMany(mappedBy = "club")
        Set<Fellow> fellows = new HashSet<>();

        @ManyToMany
        @JoinTable(name = "guest")
        Set<Fellow> guests = new HashSet<>();
    }

    @Entity(name = "Fellow")
    @SQLRestriction("name <> 'c'")
    @SQLDelete(sql = "update Fellow set name = 'c' where id = ?")
    public static class Fellow extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Club club;
    }

    @Entity(name = "Medal")
    public static class Medal extends Row {
        @ManyToOne
        Fellow winner;

        @ManyToOne(fetch = FetchType.LAZY)
        Fellow donor;
    }

    @Entity(name = "Blog")
    public static class Blog extends Row {
        @OneToMany(mappedBy = "blog")
        Set<Post> posts = new HashSet<>();

        @ElementCollection
        @SoftDelete
        Set<String> tags = new HashSet<>();

        @ManyToOne
        Post pinned;
    }

    @Entity(name = "Post")
    @SoftDelete
    public static class Post extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Blog blog;
    }
}
