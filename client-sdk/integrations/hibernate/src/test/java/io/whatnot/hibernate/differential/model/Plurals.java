package io.whatnot.hibernate.differential.model;

import jakarta.persistence.Cacheable;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.FetchType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MapKey;
import jakarta.persistence.MapKeyColumn;
import jakarta.persistence.MapKeyEnumerated;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.OrderColumn;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.hibernate.annotations.BatchSize;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Fetch;
import org.hibernate.annotations.FetchMode;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.SortNatural;

/** Collections of values and of entities. */
public final class Plurals {
    private Plurals() {}

    @Entity(name = "Recipe")
    public static class Recipe extends Row.Versioned {
        @ElementCollection
        Set<String> tags = new HashSet<>();

        @ElementCollection
        List<String> tips = new ArrayList<>();

        @ElementCollection
        @OrderColumn
        List<String> steps = new ArrayList<>();

        @ElementCollection
        Map<String, Integer> grams = new HashMap<>();
    }

    @Embeddable
    public static class Stop {
        String place;
        Date arrival;

        @ManyToOne(fetch = FetchType.LAZY)
        Station station;
    }

    @Entity(name = "Station")
    public static class Station extends Row {}

    @Entity(name = "Route")
    public static class Route extends Row {
        @ElementCollection
        @SortNatural
        SortedSet<String> signs = new TreeSet<>();

        @ElementCollection
        @SortNatural
        SortedMap<String, Date> times = new TreeMap<>();

        @ElementCollection(fetch = FetchType.EAGER)
        Set<Values.Point> points = new HashSet<>();

        @ElementCollection
        @OrderColumn
        List<Stop> stops = new ArrayList<>();
    }

    @Entity(name = "Poem")
    @NotStored
    public static class Poem extends Row {
        @ElementCollection
        @OrderColumn
        @NotStored
        String[] verses = {};
    }

    @Entity(name = "Team")
    public static class Team extends Row {
        @OneToMany(mappedBy = "team")
        @OrderBy("name, id")
        List<Player> players = new ArrayList<>();

        @OneToMany(mappedBy = "former")
        List<Player> veterans = new ArrayList<>();

        @OneToMany(mappedBy = "team")
        @MapKey(name = "id")
        Map<Long, Player> byId = new HashMap<>();
    }

    @Entity(name = "Player")
    public static class Player extends Row.Versioned {
        @ManyToOne(fetch = FetchType.LAZY)
        Team team;

        @ManyToOne
        @JoinColumn(updatable = false)
        Team former;
    }

    @Entity(name = "Book")
    public static class Book extends Row {
        @OneToMany(mappedBy = "book")
        @MapKey(name = "id")
        @Fetch(FetchMode.JOIN)
        Map<Long, Chapter> chapters = new HashMap<>();

        @ElementCollection
        @MapKeyEnumerated(EnumType.STRING)
        Map<Values.Colour, Values.Point> stamps = new HashMap<>();

        @ElementCollection
        @Immutable
        Set<String> authors = new HashSet<>();
    }

    @Entity(name = "Chapter")
    public static class Chapter extends Row {
        @ManyToOne
        Book book;
    }

    @Entity(name = "Board")
    public static class Board extends Row {
        @OneToMany(mappedBy = "board")
        @SQLRestriction("name = 'a'")
        Set<Card> open = new HashSet<>();

        @OneToMany(mappedBy = "board", fetch = FetchType.EAGER)
        Set<Card> cards = new HashSet<>();
    }

    @Entity(name = "Card")
    @DynamicInsert
    @DynamicUpdate
    public static class Card extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Board board;
    }

    @Entity(name = "Invoice")
    public static class Invoice extends Row.Versioned {
        @OneToMany(mappedBy = "invoice", cascade = CascadeType.ALL, orphanRemoval = true)
        Set<Charge> charges = new HashSet<>();
    }

    @Entity(name = "Charge")
    public static class Charge extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Invoice invoice;
    }

    @Entity(name = "Track")
    public static class Track extends Row {
        @Column(name = "album", insertable = false, updatable = false)
        @Derived
        Long albumId;
    }

    @Entity(name = "Album")
    public static class Album extends Row {
        @OneToMany
        @JoinColumn(name = "album")
        Set<Track> tracks = new HashSet<>();

        @OneToMany
        @JoinColumn(name = "best_of")
        @OrderColumn(name = "place")
        List<Track> hits = new ArrayList<>();

        @OneToMany
        @JoinTable(name = "bonus")
        Set<Track> extras = new HashSet<>();
    }

    @Entity(name = "Course")
    public static class Course extends Row {
        @ManyToMany(mappedBy = "courses")
        Set<Student> students = new HashSet<>();

        @ManyToMany(mappedBy = "wishes")
        Set<Student> hopefuls = new HashSet<>();
    }

    @Entity(name = "Student")
    public static class Student extends Row {
        @ManyToMany
        @OrderBy("name, id")
        Set<Course> courses = new LinkedHashSet<>();

        @ManyToMany
        @JoinTable(name = "wish")
        @OrderColumn
        List<Course> wishes = new ArrayList<>();

        @ManyToMany
        @JoinTable(name = "exam")
        @SQLRestriction("name = 'a'")
        List<Course> exams = new ArrayList<>();
    }

    @Entity(name = "Room")
    public static class Room extends Row {}

    @Entity(name = "Timetable")
    public static class Timetable extends Row {
        @ManyToMany
        @JoinTable(name = "lesson")
        @MapKeyColumn(name = "subject")
        Map<String, Room> rooms = new HashMap<>();

        @ElementCollection
        @NotStored
        Map<Room, String> notes = new HashMap<>();
    }

    @Entity(name = "Folder")
    public static class Folder extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Folder parent;

        @OneToMany(mappedBy = "parent")
        Set<Folder> children = new HashSet<>();

        @OneToMany(mappedBy = "folder")
        @NotStored
        Set<Letter> letters = new HashSet<>();
    }

    @Entity(name = "Letter")
    @Cacheable(false)
    @NotStored
    public static class Letter extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Folder folder;
    }

    @Entity(name = "Flock")
    public static class Flock extends Row {
        @OneToMany(mappedBy = "flock")
        @BatchSize(size = 3)
        Set<Sheep> sheep = new HashSet<>();

        @OneToMany(mappedBy = "flock")
        @OrderBy("id")
        @BatchSize(size = 3)
        List<Sheep> queue = new ArrayList<>();

        @ElementCollection
        @Fetch(FetchMode.SUBSELECT)
        Set<String> marks = new HashSet<>();
    }

    @Entity(name = "Sheep")
    @BatchSize(size = 3)
    public static class Sheep extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        Flock flock;
    }
}
