package io.whatnot.samples.demo;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.h2.jdbcx.JdbcDataSource;

/**
 * The {@link Service} for the releases from 565fbcc1 on, with its peers in a database. Never adapt it to a later version.
 *
 * <p>Its first argument is the URL of the database.
 */
public final class DatabaseService {
    public static void main(String[] arguments) throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL(arguments[0]);
        Path folder = Path.of(arguments[2]);
        NamespaceManager whatnot = Service.builder(arguments[3])
                .cluster("shop")
                .withPeers(Peers.jdbc(database).fenceAfter(Duration.ofSeconds(12)))
                .withAddress(arguments[1])
                .build();
        Service.serve(whatnot, folder, (cache, words) -> {
            switch (words[0]) {
                case "commit": // changes a row, and never gets to its invalidation
                    cache.announceChange().known().get();
                    Files.writeString(folder.resolve("rows").resolve(words[1]), words[2]);
                    return "committed";
                case "healthy":
                    return whatnot.health().isHealthy();
                default:
                    throw new IllegalArgumentException(words[0]);
            }
        });
    }
}
