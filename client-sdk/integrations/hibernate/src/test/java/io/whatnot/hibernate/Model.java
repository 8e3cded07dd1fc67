package io.whatnot.hibernate;

import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.TenantId;
import org.jspecify.annotations.Nullable;

/** The entities of the tests. */
@SuppressWarnings("NullAway.Init")
final class Model {
    static final List<Class<?>> CLASSES = List.of(
            Product.class,
            Shelf.class,
            Label.class,
            Stock.class,
            ProductView.class,
            Note.class,
            Draft.class,
            Basket.class,
            Coupon.class);

    private Model() {}

    @Entity(name = "Product")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "products")
    @NaturalIdCache
    static class Product {
        @Id
        long id;

        @Version
        int version;

        @NaturalId(mutable = true)
        String code;

        int price;

        @ManyToOne
        @Nullable
        Shelf shelf;

        @ManyToMany
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Label> labels = new HashSet<>();

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> colours = new HashSet<>();

        static Product of(long id, @Nullable Shelf shelf) {
            Product product = new Product();
            product.id = id;
            product.code = "p" + id;
            product.price = 10;
            product.shelf = shelf;
            return product;
        }
    }

    /** A second mapping of a table. */
    @Entity(name = "ProductView")
    @Table(name = "Product")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class ProductView {
        @Id
        long id;

        int price;
    }

    @Entity(name = "Shelf")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Shelf {
        @Id
        long id;

        @Version
        int version;

        @OneToMany(mappedBy = "shelf")
        @OrderBy("price, id")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Product> products = new ArrayList<>();

        @OneToMany
        @JoinColumn(name = "shelf")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Label> signs = new HashSet<>();
    }

    @Entity(name = "Label")
    @Cache(usage = CacheConcurrencyStrategy.NONSTRICT_READ_WRITE)
    static class Label {
        @Id
        @Column(columnDefinition = "varchar_ignorecase(20)")
        String id;

        String text = "old";

        @ManyToMany(mappedBy = "labels")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Product> products = new HashSet<>();
    }

    @Embeddable
    record StockId(String store, BigDecimal size) {}

    @Entity(name = "Stock")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Stock {
        @EmbeddedId
        StockId id;

        @TenantId
        String tenant;

        int amount;
    }

    /** It is not cached. */
    @Entity(name = "Note")
    static class Note {
        @Id
        long id;
    }

    /** It is not cached either. */
    @Entity(name = "Draft")
    static class Draft {
        @Id
        long id = 1;

        @Version
        int version;
    }

    @Entity(name = "Basket")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    @FilterDef(name = "none", defaultCondition = "1 = 0", applyToLoadByKey = true)
    @Filter(name = "none")
    static class Basket {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        @ManyToOne
        Coupon best;

        @OneToMany
        @JoinColumn(name = "basket")
        @OrderColumn(name = "place")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Coupon> coupons = new ArrayList<>();
    }

    @Entity(name = "Coupon")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    @SQLRestriction("spent = 0")
    static class Coupon {
        @Id
        long id;

        int spent;

        @Column(insertable = false, updatable = false)
        Integer place;
    }
}
