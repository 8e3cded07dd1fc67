package io.whatnot.spring;

import static io.whatnot.spring.ElasticProperties.checked;

import io.whatnot.client.Peers;
import io.whatnot.client.internal.peers.JdbcPeers;
import io.whatnot.spring.tables.WrappedDataSource;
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
 * The instances in the application's database, and the fence.
 *
 * @param jdbc Set it to true to let the instances find each other in the application's data source.
 * @param table With jdbc: the name of the table. Default: whatnot_peers.
 * @param host With jdbc: the address of this machine, such as 127.0.0.1 on a laptop. Default: that of its default route.
 * @param fenceAfter With jdbc or kubernetes: the time of the fence. Default: 20s.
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
     * @param own that of {@link PeersUrlProperties}
     */
    Optional<Peers> complete(Optional<Peers> others, @Nullable DataSource own, ListableBeanFactory beans) {
        if (jdbc && others.isPresent()) {
            throw new WrongPropertyException(
                    "whatnot.peers.jdbc is set, and so is whatnot.peers.kubernetes or whatnot.peers.dns",
                    "Remove one of them.");
        }
        if (jdbc) {
            return Optional.of(inDatabase(own, beans));
        }
        ElasticProperties.PeersProperties.requireWith("table", table, "jdbc", null);
        ElasticProperties.PeersProperties.requireWith("host", host, "jdbc", null);
        ElasticProperties.PeersProperties.requireWith("url", own, "jdbc", null);
        if (fenceAfter != null && others.orElse(null) instanceof Peers.Kubernetes pods) {
            return Optional.of(checked("peers.fence-after", () -> pods.fenceAfter(fenceAfter)));
        }
        ElasticProperties.PeersProperties.requireWith(
                "fence-after", fenceAfter, "jdbc or whatnot.peers.kubernetes", null);
        return others;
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
        Peers.Jdbc atHost = host == null ? inTable : checked("peers.host", () -> inTable.host(host));
        Peers.Jdbc fenced =
                fenceAfter == null ? atHost : checked("peers.fence-after", () -> atHost.fenceAfter(fenceAfter));
        return own == null && hasTestContainer(beans) ? ((JdbcPeers) fenced).ofTest() : fenced;
    }

    /** Whether the data source leads to a container of Testcontainers, by {@code @ServiceConnection}. */
    private static boolean hasTestContainer(ListableBeanFactory beans) {
        return Stream.of(beans.getBeanNamesForType(ConnectionDetails.class, false, false))
                .map(name -> String.valueOf(beans.getType(name, false)))
                .anyMatch(type -> type.endsWith("$JdbcContainerConnectionDetails"));
    }
}
