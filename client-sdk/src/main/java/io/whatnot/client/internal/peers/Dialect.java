package io.whatnot.client.internal.peers;

import java.util.Optional;
import java.util.Set;

/** What differs between databases. */
record Dialect(String product) {
    /** Before the first connection. */
    static final Dialect UNKNOWN = new Dialect("");

    boolean isSupported() {
        return Set.of("", "PostgreSQL", "MySQL", "MariaDB", "H2").contains(product);
    }

    String whyUnsupported() {
        return "the database is " + product
                + ", but Peers.jdbc supports only PostgreSQL, MySQL, MariaDB and H2. Give it a data source of one of these, or use other peers";
    }

    /** Proxies that send reads to replicas send a locking read to the primary. */
    String fromPrimary(String select) {
        return isSupported() && !product.equals("H2") ? select + " for update" : select;
    }

    /** PostgreSQL restores the rows of a dump before its key, and a row of ours would then be there twice. This fails without the key. */
    String onlyWithKey(String insert) {
        return product.equals("PostgreSQL") ? insert + " on conflict (cluster_name, name) do nothing" : insert;
    }

    /**
     * Selects what no dump, snapshot or replica carries: the creation of the table with a given name, and the start of its server, which
     * is in the upper bits of {@code uuid_short()}. Empty if the database has no such thing.
     */
    Optional<String> incarnation() {
        return switch (product) {
            case "PostgreSQL" ->
                Optional.of(
                        "select concat(relfilenode, '-', extract(epoch from pg_postmaster_start_time())) from pg_class where oid = to_regclass(?)");
            case "MySQL", "MariaDB" ->
                Optional.of(
                        "select concat(unix_timestamp(create_time), '-', uuid_short() >> 24) from information_schema.tables where table_name = ? and table_schema = coalesce(nullif(?, ''), database())");
            default -> Optional.empty();
        };
    }

    /** Whether a table of this incarnation tells which transaction wrote a row. PostgreSQL's views have no file, and don't. */
    boolean hasXmin(String incarnation) {
        return product.equals("PostgreSQL") && !incarnation.startsWith("0-");
    }

    /** The parameters of {@link #incarnation}. */
    Object[] partsOf(String table) {
        int dot = table.indexOf('.');
        return product.equals("PostgreSQL")
                ? new Object[] {table}
                : new Object[] {table.substring(dot + 1), table.substring(0, Math.max(0, dot))};
    }
}
