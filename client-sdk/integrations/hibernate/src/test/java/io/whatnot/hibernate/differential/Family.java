package io.whatnot.hibernate.differential;

import io.whatnot.hibernate.differential.model.Row;
import java.util.List;

/**
 * The entities that one program uses. No other family has their tables.
 *
 * @param types in an order in which they can be created
 */
record Family(String name, List<Class<?>> types) {
    static final String MODEL = Row.class.getPackageName();

    /** By the chapters of Hibernate's user guide: a name, the class around the entities, and the entities. */
    private static final String ALL = """
            scalars             Values        Scalars Constant Sparse
            mutable-values      Values        Mutables
            odd-values          Values        Contact Frozen Scan
            lazy-values         Values        Article
            embeddables         Values        Town Resident
            generated-ids       Identifiers   BySequence ByIdentity
            text-ids            Identifiers   ByText ByUuid
            other-ids           Identifiers   ByEnum ByDate ByInstant
            composite-ids       Identifiers   ByEmbedded ByIdClass
            derived-ids         Identifiers   Purchase Line Refund
            natural-ids         Identifiers   Country Login Plate
            many-to-one         Associations  Maker Gadget
            join-table          Associations  Garage Car
            one-to-one          Associations  Citizen Passport
            shared-id           Associations  Customer Profile
            same-key            Associations  Logbook Pilot
            negative-version    Associations  Manual Figure
            unique-key          Associations  Supplier Delivery
            not-found           Associations  Page Bookmark
            any                 Associations  Photo Clip Remark
            on-delete           Associations  Forum Topic Quote
            elements            Plurals       Recipe
            embedded-elements   Plurals       Station Route
            arrays              Plurals       Poem
            inverse             Plurals       Team Player
            joined-fetch        Plurals       Book Chapter
            restricted-inverse  Plurals       Board Card
            orphans             Plurals       Invoice Charge
            one-to-many         Plurals       Track Album
            many-to-many        Plurals       Course Student
            maps                Plurals       Room Timetable
            tree                Plurals       Folder Letter
            batches             Plurals       Flock Sheep
            single-table        Hierarchies   Zoo Animal Bird
            joined              Hierarchies   Bank Payment Cheque
            concrete-proxy      Hierarchies   Vessel Ferry Voyage
            batched-subclass    Hierarchies   Tool Drill Loan
            table-per-class     Hierarchies   Drawing Shape Disc
            secondary-table     Hierarchies   Employee
            second-mappings     Hierarchies   Stock StockName StockView Depot Warehouse
            uncached-joined     Hierarchies   Worker Driver Badge
            tenants             Visibility    Tariff Ledger Booking Audit
            resolved-filter     Visibility    Secret
            filters             Visibility    Shop Offer
            restrictions        Visibility    Club Fellow Medal
            soft-deletes        Visibility    Blog Post
            xml                 Legacy        Drug Patient Alias Leaflet Dose
            """;

    /** Then it depends on the hits which lazy neighbours get loaded, and when. The manual lists that as a difference. */
    boolean loadsNeighboursEarly() {
        return name.startsWith("batche") || name.equals("concrete-proxy");
    }

    static List<Family> all(ClassLoader loader) {
        return ALL.lines()
                .map(line -> List.of(line.split(" +", -1)))
                .map(words -> new Family(
                        words.get(0),
                        words.stream()
                                .skip(2)
                                .<Class<?>>map(entity -> load(MODEL + "." + words.get(1) + "$" + entity, loader))
                                .toList()))
                .toList();
    }

    private static Class<?> load(String name, ClassLoader loader) {
        try {
            return loader.loadClass(name);
        } catch (ClassNotFoundException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
