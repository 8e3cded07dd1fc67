package io.whatnot.hibernate.differential.model;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToMany;
import jakarta.persistence.SequenceGenerator;
import java.io.Serializable;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;

/** Kinds of ids, and natural ids. */
public final class Identifiers {
    private Identifiers() {}

    @Entity(name = "ByIdentity")
    public static class ByIdentity {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        String name;

        @ManyToOne(fetch = FetchType.LAZY)
        BySequence parent;

        @ElementCollection
        Set<String> tags = new HashSet<>();
    }

    @Entity(name = "BySequence")
    public static class BySequence {
        @Id
        @GeneratedValue(generator = "numbers")
        @SequenceGenerator(name = "numbers", sequenceName = "numbers", allocationSize = 1)
        Long id;

        String name;

        @OneToMany(mappedBy = "parent")
        Set<ByIdentity> children = new HashSet<>();
    }

    @Entity(name = "ByText")
    public static class ByText {
        @Id
        String id;

        String name;

        @OneToMany(mappedBy = "parent")
        Set<ByUuid> children = new HashSet<>();
    }

    @Entity(name = "ByUuid")
    public static class ByUuid {
        @Id
        UUID id;

        String name;

        @ManyToOne(fetch = FetchType.LAZY)
        ByText parent;
    }

    @Entity(name = "ByEnum")
    public static class ByEnum {
        @Id
        @Enumerated(EnumType.STRING)
        Values.Colour id;

        String name;
    }

    @Entity(name = "ByDate")
    public static class ByDate {
        @Id
        LocalDate id;

        String name;
    }

    @Entity(name = "ByInstant")
    public static class ByInstant {
        @Id
        Instant id;

        String name;
    }

    public static final class Prefixed implements AttributeConverter<Values.Colour, String> {
        @Override
        public String convertToDatabaseColumn(Values.Colour colour) {
            return colour == null ? null : "c" + colour;
        }

        @Override
        public Values.Colour convertToEntityAttribute(String text) {
            return text == null ? null : Values.Colour.valueOf(text.substring(1));
        }
    }

    @Embeddable
    public record Sku(
            Long series,
            @Convert(converter = Prefixed.class) Values.Colour colour,
            BigDecimal width) implements Serializable {}

    @Entity(name = "ByEmbedded")
    public static class ByEmbedded {
        @EmbeddedId
        Sku id;

        String name;

        @OneToMany(mappedBy = "parent")
        Set<ByIdClass> children = new HashSet<>();

        @ElementCollection
        Set<String> tags = new HashSet<>();
    }

    /** An id of two numbers. */
    public static class Pair implements Serializable {
        private static final long serialVersionUID = 1;

        Long zone;
        Long area;

        @Override
        public boolean equals(Object other) {
            return other instanceof Pair pair && Objects.equals(zone, pair.zone) && Objects.equals(area, pair.area);
        }

        @Override
        public int hashCode() {
            return Objects.hash(zone, area);
        }
    }

    @Entity(name = "ByIdClass")
    @IdClass(Pair.class)
    public static class ByIdClass {
        @Id
        Long zone;

        @Id
        Long area;

        String name;

        @ManyToOne(fetch = FetchType.LAZY)
        ByEmbedded parent;
    }

    @Entity(name = "Purchase")
    public static class Purchase extends Row {
        @OneToMany(mappedBy = "zone", cascade = CascadeType.REMOVE)
        @NotStored
        Set<Line> lines = new HashSet<>();

        @OneToMany(mappedBy = "purchase", cascade = CascadeType.REMOVE)
        Set<Refund> refunds = new HashSet<>();
    }

    @Entity(name = "Line")
    @NotStored
    @IdClass(Pair.class)
    public static class Line {
        @Id
        @ManyToOne(fetch = FetchType.LAZY)
        Purchase zone;

        @Id
        Long area;

        String name;
    }

    @Embeddable
    public static class RefundId implements Serializable {
        private static final long serialVersionUID = 1;

        Long purchaseId;
        Long place;

        @Override
        public boolean equals(Object other) {
            return other instanceof RefundId id
                    && Objects.equals(purchaseId, id.purchaseId)
                    && Objects.equals(place, id.place);
        }

        @Override
        public int hashCode() {
            return Objects.hash(purchaseId, place);
        }
    }

    @Entity(name = "Refund")
    public static class Refund {
        @EmbeddedId
        RefundId id;

        String name;

        @MapsId("purchaseId")
        @ManyToOne(fetch = FetchType.LAZY)
        Purchase purchase;
    }

    @Entity(name = "Country")
    @NaturalIdCache
    public static class Country extends Row {
        @NaturalId
        Long code;
    }

    @Entity(name = "Login")
    @NaturalIdCache
    public static class Login extends Row.Versioned {
        @NaturalId(mutable = true)
        String handle;
    }

    @Entity(name = "Plate")
    @NaturalIdCache
    public static class Plate extends Row {
        @NaturalId(mutable = true)
        @ManyToOne(fetch = FetchType.LAZY)
        Country country;

        @NaturalId(mutable = true)
        Long digits;
    }
}
