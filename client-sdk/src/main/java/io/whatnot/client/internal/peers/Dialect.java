package io.whatnot.client.internal.peers;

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
}
