package io.whatnot.hibernate.differential.model;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Basic;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.FetchType;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToOne;
import java.io.Serializable;
import java.math.BigDecimal;
import java.sql.Blob;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.hibernate.annotations.ColumnDefault;
import org.hibernate.annotations.ColumnTransformer;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Generated;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.LazyGroup;
import org.hibernate.annotations.OptimisticLockType;
import org.hibernate.annotations.OptimisticLocking;
import org.hibernate.annotations.Type;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.generator.EventType;
import org.hibernate.type.SqlTypes;
import org.hibernate.usertype.UserType;

/** Basic values and embeddables. */
public final class Values {
    private Values() {}

    public enum Colour {
        RED,
        GREEN,
        BLUE
    }

    @Entity(name = "Scalars")
    public static class Scalars extends Row.Versioned {
        int amount;
        boolean active;
        BigDecimal price;

        @Enumerated(EnumType.STRING)
        Colour colour;

        LocalDate birthday;
        Instant seen;
        UUID token;

        @ColumnTransformer(read = "doubled / 2", write = "? * 2")
        Integer doubled;

        @Formula("amount * 2 + coalesce(doubled, 0)")
        @Derived
        Integer total;
    }

    @Entity(name = "Mutables")
    public static class Mutables extends Row {
        Date stamp;
        byte[] bytes;
        String[] words;

        @JdbcTypeCode(SqlTypes.JSON)
        Map<String, String> settings;

        @JdbcTypeCode(SqlTypes.JSON)
        Plan plan;

        @Convert(converter = Commas.class)
        List<String> tags;

        @Type(TextType.class)
        StringBuilder note;
    }

    /** It is not serializable. */
    public static class Plan {
        public String level;

        @Override
        public boolean equals(Object other) {
            return other instanceof Plan plan && Objects.equals(level, plan.level);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(level);
        }
    }

    public static final class Commas implements AttributeConverter<List<String>, String> {
        @Override
        public String convertToDatabaseColumn(List<String> tags) {
            return tags == null ? null : String.join(",", tags);
        }

        @Override
        public List<String> convertToEntityAttribute(String text) {
            return text == null ? null : new ArrayList<>(Arrays.asList(text.split(",", -1)));
        }
    }

    public static final class TextType implements UserType<StringBuilder> {
        @Override
        public int getSqlType() {
            return Types.VARCHAR;
        }

        @Override
        public Class<StringBuilder> returnedClass() {
            return StringBuilder.class;
        }

        @Override
        public boolean equals(StringBuilder one, StringBuilder other) {
            return Objects.equals(disassemble(one), disassemble(other));
        }

        @Override
        public int hashCode(StringBuilder text) {
            return text.toString().hashCode();
        }

        @Override
        public StringBuilder nullSafeGet(
                ResultSet row, int column, SharedSessionContractImplementor session, Object owner) throws SQLException {
            return assemble(row.getString(column), owner);
        }

        @Override
        public void nullSafeSet(
                PreparedStatement statement, StringBuilder text, int index, SharedSessionContractImplementor session)
                throws SQLException {
            statement.setString(index, disassemble(text));
        }

        @Override
        public StringBuilder deepCopy(StringBuilder text) {
            return assemble(disassemble(text), null);
        }

        @Override
        public boolean isMutable() {
            return true;
        }

        @Override
        public String disassemble(StringBuilder text) {
            return text == null ? null : text.toString();
        }

        @Override
        public StringBuilder assemble(Serializable text, Object owner) {
            return text == null ? null : new StringBuilder((String) text);
        }
    }

    /** It is not serializable either. */
    public record Email(String address) {}

    public static final class Emails implements AttributeConverter<Email, String> {
        @Override
        public String convertToDatabaseColumn(Email email) {
            return email == null ? null : "<" + email.address();
        }

        @Override
        public Email convertToEntityAttribute(String text) {
            return text == null ? null : new Email(text.substring(1));
        }
    }

    @Entity(name = "Contact")
    @NotStored
    public static class Contact extends Row {
        @Convert(converter = Emails.class)
        Email email;
    }

    /** The application has told Hibernate that it never changes the list, but does. */
    @Entity(name = "Frozen")
    @NotStored
    public static class Frozen extends Row {
        @Immutable
        @Convert(converter = Commas.class)
        List<String> tags;
    }

    @Entity(name = "Scan")
    @NotStored
    public static class Scan extends Row {
        @Lob
        Blob image;
    }

    @Entity(name = "Article")
    public static class Article extends Row {
        @Basic(fetch = FetchType.LAZY)
        String body;

        @Basic(fetch = FetchType.LAZY)
        @LazyGroup("picture")
        byte[] picture;
    }

    @Entity(name = "Sparse")
    @DynamicInsert
    @DynamicUpdate
    @OptimisticLocking(type = OptimisticLockType.DIRTY)
    public static class Sparse extends Row {
        @ColumnDefault("7")
        Integer amount;

        @ColumnDefault("'new'")
        @Generated(event = EventType.INSERT)
        @Derived
        String status;
    }

    @Entity(name = "Constant")
    @Immutable
    public static class Constant extends Row {}

    @Embeddable
    public record Point(Integer x, Integer y) {}

    @Embeddable
    public static class Address {
        String street;
        Date since;
        Point point;

        @ManyToOne(fetch = FetchType.LAZY)
        Town town;

        @ElementCollection
        Set<String> bells = new HashSet<>();
    }

    @Entity(name = "Town")
    public static class Town extends Row {}

    @Entity(name = "Resident")
    public static class Resident extends Row.Versioned {
        Address address;
    }
}
