package io.whatnot.samples.demo;

import io.whatnot.client.*;
import jakarta.persistence.*;
import java.lang.reflect.*;
import java.nio.file.*;
import java.sql.*;
import java.util.*;
import java.util.concurrent.*;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.cfg.Configuration;

/**
 * The {@link Service} for the releases from b1529a0a on, with whatnot-all, a topic and Hibernate's cache. Never adapt it to a
 * later version.
 *
 * <p>Its first argument is "client", or the URL of the database for its peers and its entities.
 */
public final class AllInOneService {
    @Entity(name = "Shelf")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    public static class Shelf {
        @Id long id;

        @OneToMany(mappedBy = "shelf")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Product> products = new HashSet<>();
    }

    @Entity(name = "Product")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    @NaturalIdCache
    public static class Product {
        @Id long id;
        @NaturalId(mutable = true) String code;
        int price;
        @ManyToOne Shelf shelf;
    }

    private final JdbcDataSource database = new JdbcDataSource();
    private final List<String> messages = new CopyOnWriteArrayList<>();
    private final ThreadLocal<CompletableFuture<Void>> stall = new ThreadLocal<>();
    private Topic<String> topic;
    private SessionFactory hibernate;
    private volatile boolean raises;
    private CompletableFuture<Void> raising;

    public static void main(String[] arguments) throws Exception {
        new AllInOneService().run(arguments);
    }

    private void run(String[] arguments) throws Exception {
        boolean isClient = arguments[0].equals("client");
        database.setURL(isClient ? "jdbc:h2:mem:shop;DB_CLOSE_DELAY=-1" : arguments[0]);
        NamespaceManager.Builder builder = Service.builder(arguments[3]);
        NamespaceManager whatnot = isClient
                ? builder.connect(arguments[1])
                : builder.cluster("shop").withPeers(Peers.jdbc(database)).withAddress(arguments[1]).build();
        Namespace shop = whatnot.namespace("shop");
        topic = shop.topic("/news", Codec.text());
        Configuration settings = new Configuration()
                .addAnnotatedClass(Shelf.class)
                .addAnnotatedClass(Product.class)
                .setProperty("hibernate.cache.region.factory_class", "whatnot")
                .setProperty("hibernate.cache.use_query_cache", "true")
                .setProperty("hibernate.cache.whatnot.reader_timeout", "20s")
                .setProperty("hibernate.generate_statistics", "true")
                .setProperty("hibernate.session.events.log", "false");
        settings.getProperties().put("hibernate.cache.whatnot.namespace", shop);
        settings.getProperties().put("hibernate.connection.datasource", stalling(DataSource.class, database));
        hibernate = settings.buildSessionFactory();
        Service.serve(whatnot, Path.of(arguments[2]), (cache, words) -> {
            if (words[0].equals("invalidate")) { // it stays registered, with the hash of that key
                cache.announceChange().known().get();
                cache.invalidate(Integer.parseInt(words[1]));
                return "invalidated";
            }
            return obey(words);
        });
    }

    private Object obey(String[] words) throws Exception {
        switch (words[0]) {
            case "jar":
                return Path.of(Topic.class.getProtectionDomain().getCodeSource().getLocation().toURI());
            case "subscribe":
                topic.subscribe(messages::add, () -> messages.add("gap"));
                return "subscribed";
            case "publish":
                topic.publish(words[1]);
                return "published";
            case "messages":
                return String.join(" ", messages);
            case "create":
                hibernate.getSchemaManager().exportMappedObjects(true);
                hibernate.inTransaction(session -> session.persist(new Shelf()));
                return "created";
            case "add":
                hibernate.inTransaction(session -> {
                    Product product = new Product();
                    product.id = Long.parseLong(words[1]);
                    product.code = words[2];
                    product.shelf = session.find(Shelf.class, 0L);
                    session.persist(product);
                });
                return "added";
            case "rename":
                hibernate.inTransaction(session -> session.find(Product.class, Long.parseLong(words[1])).code = words[2]);
                return "renamed";
            case "take-off-shelf":
                hibernate.inTransaction(session -> session.find(Product.class, Long.parseLong(words[1])).shelf = null);
                return "taken";
            case "raise":
                raise(Long.parseLong(words[1]));
                return "raised";
            case "raise-all":
                hibernate.inTransaction(session -> session.createMutationQuery("update Product set price = price + 1").executeUpdate());
                return "raised";
            case "raise-and-stall": // the database commits, but the commit never returns
                CompletableFuture<Void> stalled = new CompletableFuture<>();
                CompletableFuture.anyOf(stalled, inThread(() -> {
                    stall.set(stalled);
                    raise(Long.parseLong(words[1]));
                })).get();
                return "stalled";
            case "keep-raising":
                raises = true;
                raising = inThread(() -> {
                    while (raises) {
                        raise(Long.parseLong(words[1]));
                    }
                });
                return "raising";
            case "stop-raising":
                raises = false;
                raising.get();
                return "stopped";
            case "follow":
                return staleReads(Long.parseLong(words[1]), Integer.parseInt(words[2]));
            case "look":
                return look(words[1], words[2]);
            default:
                throw new IllegalArgumentException(words[0]);
        }
    }

    private void raise(long id) {
        hibernate.inTransaction(session -> session.find(Product.class, id).price++);
    }

    /** Returns the number of statements, and the result. */
    private String look(String kind, String key) {
        long before = hibernate.getStatistics().getPrepareStatementCount();
        Object result = hibernate.fromTransaction(session -> switch (kind) {
            case "entity" -> session.find(Product.class, Long.parseLong(key)).price;
            case "collection" -> session.find(Shelf.class, Long.parseLong(key)).products.size();
            case "natural-id" -> session.bySimpleNaturalId(Product.class).loadOptional(key).map(it -> it.id).orElse(0L);
            case "query" -> session.createSelectionQuery("select price from Product where id = " + key, Integer.class)
                    .setCacheable(true)
                    .getSingleResult();
            default -> throw new IllegalArgumentException(kind);
        });
        return (hibernate.getStatistics().getPrepareStatementCount() - before) + " " + result;
    }

    /** Reads a price until it has risen so often. Counts how often Hibernate's was lower than the database's had been before. */
    private int staleReads(long id, int rises) throws Exception {
        int stale = 0;
        try (Connection connection = database.getConnection();
                PreparedStatement query = connection.prepareStatement("select price from Product where id = " + id)) {
            for (int seen = -1, last = -1; seen < rises; ) {
                ResultSet row = query.executeQuery();
                row.next();
                int committed = row.getInt(1);
                seen += committed > last ? 1 : 0;
                last = committed;
                stale += hibernate.fromTransaction(session -> session.find(Product.class, id).price) < committed ? 1 : 0;
            }
        }
        return stale;
    }

    private static CompletableFuture<Void> inThread(Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task).start());
    }

    private <T> T stalling(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            try {
                Object result = method.invoke(target, arguments);
                if (method.getName().equals("commit") && stall.get() != null) {
                    stall.get().complete(null);
                    new CountDownLatch(1).await();
                }
                return result instanceof Connection connection ? stalling(Connection.class, connection) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }
}
