package io.whatnot.hibernate.differential.model;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.SecondaryTable;
import jakarta.persistence.Table;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.annotations.BatchSize;
import org.hibernate.annotations.ConcreteProxy;
import org.hibernate.annotations.Fetch;
import org.hibernate.annotations.FetchMode;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.Subselect;
import org.hibernate.annotations.Synchronize;

/** Inheritance, and entities with several tables or with a table that another one maps too. */
public final class Hierarchies {
    private Hierarchies() {}

    @Entity(name = "Zoo")
    public static class Zoo extends Row {
        @OneToMany(mappedBy = "zoo")
        Set<Animal> animals = new HashSet<>();
    }

    @Entity(name = "Animal")
    public static class Animal extends Row.Versioned {
        @ManyToOne(fetch = FetchType.LAZY)
        Zoo zoo;
    }

    @Entity(name = "Bird")
    public static class Bird extends Animal {
        Integer span;

        @ElementCollection
        Set<String> songs = new HashSet<>();
    }

    @Entity(name = "Vessel")
    @ConcreteProxy
    public static class Vessel extends Row {}

    @Entity(name = "Ferry")
    public static class Ferry extends Vessel {
        Integer seats;
    }

    @Entity(name = "Voyage")
    public static class Voyage extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Vessel vessel;
    }

    @Entity(name = "Tool")
    @BatchSize(size = 3)
    public static class Tool extends Row {}

    @Entity(name = "Drill")
    public static class Drill extends Tool {}

    @Entity(name = "Loan")
    @NotStored
    public static class Loan extends Row {
        @ManyToOne
        @Fetch(FetchMode.SELECT)
        Tool tool;
    }

    @Entity(name = "Bank")
    public static class Bank extends Row {
        @OneToMany(mappedBy = "bank")
        Set<Payment> payments = new HashSet<>();

        @OneToMany(mappedBy = "issuer")
        Set<Cheque> cheques = new HashSet<>();
    }

    @Entity(name = "Payment")
    @Inheritance(strategy = InheritanceType.JOINED)
    public static class Payment extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Bank bank;
    }

    @Entity(name = "Cheque")
    public static class Cheque extends Payment {
        Integer serial;

        @ManyToOne(fetch = FetchType.LAZY)
        Bank issuer;
    }

    @Entity(name = "Drawing")
    public static class Drawing extends Row {
        @OneToMany(mappedBy = "drawing")
        Set<Shape> shapes = new HashSet<>();
    }

    @Entity(name = "Shape")
    @Inheritance(strategy = InheritanceType.TABLE_PER_CLASS)
    public static class Shape extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Drawing drawing;
    }

    @Entity(name = "Disc")
    public static class Disc extends Shape {
        Integer radius;
    }

    @Entity(name = "Employee")
    @SecondaryTable(name = "salary")
    public static class Employee extends Row {
        @Column(table = "salary")
        Integer amount;
    }

    @Entity(name = "Stock")
    public static class Stock extends Row {
        Integer amount;
    }

    @Entity(name = "StockName")
    @Table(name = "Stock")
    public static class StockName extends Row {}

    @Entity(name = "StockView")
    @Subselect("select id, name, (select count(*) from Stock) as total from Stock")
    @Synchronize("Stock")
    @Immutable
    @NotStored
    public static class StockView extends Row {
        @Derived
        Long total;
    }

    @Entity(name = "Warehouse")
    public static class Warehouse extends Row {
        @Formula("(select count(*) from Stock s where s.name = name)")
        @Derived
        Long stocked;

        @OneToMany
        @JoinColumn(name = "warehouse")
        @NotStored
        Set<Depot> depots = new HashSet<>();
    }

    @Entity(name = "Depot")
    @SQLRestriction("exists (select 1 from Stock s where s.name = 'a')")
    @NotStored
    public static class Depot extends Row {}

    @Entity(name = "Worker")
    @Inheritance(strategy = InheritanceType.JOINED)
    @Cacheable(false)
    @NotStored
    public static class Worker extends Row {}

    @Entity(name = "Driver")
    @NotStored
    public static class Driver extends Worker {
        Integer licence;
    }

    @Entity(name = "Badge")
    @Table(name = "Worker")
    public static class Badge extends Row {}
}
