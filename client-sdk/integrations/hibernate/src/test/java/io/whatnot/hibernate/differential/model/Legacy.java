package io.whatnot.hibernate.differential.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The classes of {@code legacy.hbm.xml}. */
public final class Legacy {
    private Legacy() {}

    public static class Patient {
        Long id;
        String name;
        Set<Alias> aliases = new HashSet<>();
        Set<Drug> drugs = new HashSet<>();
    }

    public static class Alias {
        Long id;
        String name;
        Patient patient;
    }

    public static class Drug {
        Long id;
        String name;
        List<String> warnings = new ArrayList<>();
    }

    /** Its mapping has a group of attributes. */
    @NotStored
    public static class Dose {
        Long id;
        String name;
        Drug drug;
    }

    /** Its one-to-one is to the drug with the next id. */
    @NotStored
    public static class Leaflet {
        Long id;
        String name;

        @Derived
        Drug next;
    }
}
