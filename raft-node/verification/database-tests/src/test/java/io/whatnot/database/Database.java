package io.whatnot.database;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** The PostgreSQL that scripts/checks/jpa-caches has started. */
final class Database {
    static final String URL =
            "jdbc:postgresql://127.0.0.1:" + Integer.getInteger("database.port") + "/postgres?user=shop";

    private Database() {}

    /** Their ids count from 0. */
    static void createProducts(int count) throws SQLException {
        try (Connection connection = DriverManager.getConnection(URL);
                Statement statement = connection.createStatement()) {
            statement.execute("drop table if exists product");
            statement.execute("create table product (id bigint primary key, price bigint not null)");
            statement.execute("insert into product select id, 0 from generate_series(0, " + (count - 1) + ") id");
        }
    }

    static List<Long> prices() throws SQLException {
        try (Connection connection = DriverManager.getConnection(URL);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select price from product order by id")) {
            List<Long> prices = new ArrayList<>();
            while (rows.next()) {
                prices.add(rows.getLong(1));
            }
            return prices;
        }
    }
}
