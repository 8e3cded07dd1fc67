package io.whatnot.spring;

import static io.whatnot.spring.ElasticProperties.checked;

import io.whatnot.client.Peers;
import io.whatnot.client.internal.peers.JdbcPeers;
import io.whatnot.spring.tables.WrappedDataSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The instances in the application's database, and the options that other peers share.
 *
 * @param jdbc Set it to true to let the instances find each other in the application's data source.
 * @param table With jdbc: the name of the table. Default: whatnot_peers.
 * @param host With jdbc or directory: the address of this machine, such as 127.0.0.1 on a laptop. Default: what the peers find.
 * @param fenceAfter With jdbc, directory or kubernetes: the time of the fence. Default: 20s, and 10s with a directory.
 */
@ConfigurationProperties("whatnot.peers")
public record JdbcProperties(
        @DefaultValue("false") boolean jdbc,
        @Nullable String table,
        @Nullable String host,
        @Nullable Duration fenceAfter) {
    /** A bean that exists when the database has its schema. */
    record Migrated() {}

    /** Drops blanks and quotes around the values. */
    @ConstructorBinding
    public JdbcProperties {
        table = ElasticProperties.clean(table);
        host = ElasticProperties.clean(host);
    }

    /**
     * Returns the peers that all properties name together; empty if they name none.
     *
     * @param others those of {@link ElasticProperties.PeersProperties}
     * @param directory that of {@link DirectoryProperties}
     * @param own that of {@link PeersUrlProperties}
     */
    Optional<Peers> complete(
            Optional<Peers> others, @Nullable String directory, @Nullable DataSource own, ListableBeanFactory beans) {
        if (directory != null && (jdbc || others.isPresent())) {
            throw new WrongPropertyException(
                    "whatnot.peers.directory is set, and so is whatnot.peers.jdbc, whatnot.peers.kubernetes or whatnot.peers.dns",
                    "Remove one of them.");
        }
        if (jdbc && others.isPresent()) {
            throw new WrongPropertyException(
                    "whatnot.peers.jdbc is set, and so is whatnot.peers.kubernetes or whatnot.peers.dns",
                    "Remove one of them.");
        }
        if (jdbc) {
            return Optional.of(inDatabase(own, beans));
        }
        ElasticProperties.PeersProperties.requireWith("table", table, "jdbc", null);
        ElasticProperties.PeersProperties.requireWith("url", own, "jdbc", null);
        if (directory != null) {
            return Optional.of(inDirectory(directory));
        }
        ElasticProperties.PeersProperties.requireWith("host", host, "jdbc or whatnot.peers.directory", null);
        if (fenceAfter != null && others.orElse(null) instanceof Peers.Kubernetes pods) {
            return Optional.of(checked("peers.fence-after", () -> pods.fenceAfter(fenceAfter)));
        }
        ElasticProperties.PeersProperties.requireWith(
                "fence-after", fenceAfter, "jdbc, whatnot.peers.directory or whatnot.peers.kubernetes", null);
        return others;
    }

    private Peers inDirectory(String path) {
        Peers.Directory all = checked("peers.directory", () -> Peers.directory(Path.of(path)));
        Peers.Directory atHost = host == null ? all : checked("peers.host", () -> all.host(host));
        return fenceAfter == null ? atHost : checked("peers.fence-after", () -> atHost.fenceAfter(fenceAfter));
    }

    private Peers inDatabase(@Nullable DataSource own, ListableBeanFactory beans) {
        DataSource database =
                own != null ? own : beans.getBeanProvider(DataSource.class).getIfUnique();
        if (database == null) {
            throw new WrongPropertyException(
                    "whatnot.peers.jdbc is true, but the application has no DataSource, or has several",
                    "Set spring.datasource.url or whatnot.peers.url, or mark one DataSource as @Primary, or define a bean that returns"
                            + " Peers.jdbc(dataSource). In a test without a database, set whatnot.endpoints=local.");
        }
        beans.getBeanProvider(Migrated.class).getIfAvailable();
        Peers.Jdbc all = Peers.jdbc(WrappedDataSource.original(database));
        Peers.Jdbc inTable = table == null ? all : checked("peers.table", () -> all.table(table));
        // Docker Compose restarts the database with each run, so each start would wait for the fence.
        String at = host == null && own == null && hasConnection(beans, "JdbcDockerComposeConnectionDetails")
                ? "127.0.0.1"
                : host;
        Peers.Jdbc atHost = at == null ? inTable : checked("peers.host", () -> inTable.host(at));
        Peers.Jdbc fenced =
                fenceAfter == null ? atHost : checked("peers.fence-after", () -> atHost.fenceAfter(fenceAfter));
        return own == null && hasConnection(beans, "$JdbcContainerConnectionDetails")
                ? ((JdbcPeers) fenced).ofTest()
                : fenced;
    }

    /** Whether the data source leads to a container that Spring Boot has started, by the name of the class that describes it. */
    private static boolean hasConnection(ListableBeanFactory beans, String ending) {
        return Stream.of(beans.getBeanNamesForType(ConnectionDetails.class, false, false))
                .map(name -> String.valueOf(beans.getType(name, false)))
                .anyMatch(type -> type.endsWith(ending));
    }
}
