package io.whatnot.client.internal.peers;

import java.util.Set;

/**
 * What differs between databases. Names of tables need no quotes.
 *
 * @param url as the driver reports it; it may have a password
 */
record Dialect(String product, String url) {
    /** Before the first connection. */
    static final Dialect UNKNOWN = new Dialect("", "");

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
        return isPostgres() ? insert + " on conflict (cluster_name, name) do nothing" : insert;
    }

    /**
     * An expression for what no dump, snapshot or replica carries: the run of the server, and the creation of the table. MySQL has the
     * server's id and start in the upper bits of {@code uuid_short()}. H2 has neither replicas nor such a thing.
     */
    String incarnation(String table) {
        if (isPostgres()) {
            return "concat(extract(epoch from pg_postmaster_start_time()),"
                    + " '-', (select oid from pg_database where datname = current_database()),"
                    + " '-', (select xmin from pg_class where oid = to_regclass('" + table + "')))";
        }
        return isMySql() ? "concat(uuid_short() >> 24, '-', (" + timeOf("create_time", table) + "))" : "'H2'";
    }

    /** An expression for the transaction that has written the row, or else for the time in seconds. */
    String writerOrTime() {
        return isPostgres() ? "xmin" : isMySql() ? "unix_timestamp()" : "0";
    }

    /**
     * The parameter for a record's content. PostgreSQL appends the transaction that writes it. It also commits to its disk first, since a
     * crash of one backend loses the other commits, and does not end the run of the server.
     */
    String stampedContent() {
        return isPostgres()
                ? "concat(cast(? as text), txid_current() % 4294967296, left(set_config('synchronous_commit',"
                        + " replace(current_setting('synchronous_commit'), 'off', 'local'), true), 0))"
                : "?";
    }

    /** Selects the addresses from which this user is connected to this database. */
    String clients() {
        return isPostgres()
                ? "select distinct client_addr from pg_stat_activity where datname = current_database() and usename = current_user and client_addr is not null"
                : "select distinct substring_index(host, ':', 1) from information_schema.processlist where db = database() and host like '%:%'";
    }

    /** In MySQL: selects one of the table's times, in seconds. */
    String timeOf(String column, String table) {
        int dot = table.indexOf('.');
        return "select unix_timestamp(" + column + ") from information_schema.tables where table_name = '"
                + table.substring(dot + 1) + "' and table_schema = "
                + (dot < 0 ? "database()" : "'" + table.substring(0, dot) + "'");
    }

    boolean isPostgres() {
        return product.equals("PostgreSQL");
    }

    @Override
    public String toString() {
        return product;
    }

    boolean isMySql() {
        return product.equals("MySQL") || product.equals("MariaDB");
    }
}
