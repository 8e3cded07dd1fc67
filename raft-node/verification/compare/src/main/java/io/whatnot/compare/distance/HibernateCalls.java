package io.whatnot.compare.distance;

import io.whatnot.client.Namespace;
import io.whatnot.compare.hibernate.InfinispanCluster;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.List;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.cfg.Configuration;

/** The commit of one changed entity, which all instances have in their second-level caches. */
final class HibernateCalls {
    private HibernateCalls() {}

    @Entity(name = "Item")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "items")
    static class Item {
        @Id
        int id;

        int changes;
    }

    static void addWhatnot(Calls calls, Namespace namespace) {
        Configuration settings = new Configuration().setProperty("hibernate.cache.region.factory_class", "whatnot");
        settings.getProperties().put("hibernate.cache.whatnot.namespace", namespace);
        add(calls, settings);
    }

    /** @param members this instance, and those that have started before it */
    static void addInfinispan(Calls calls, int members) {
        Configuration settings = new Configuration();
        InfinispanCluster.configure(settings);
        InfinispanCluster.verify(List.of(add(calls, settings)), members);
    }

    private static SessionFactory add(Calls calls, Configuration settings) {
        SessionFactory sessions = settings.addAnnotatedClass(Item.class)
                .setProperty("hibernate.connection.url", "jdbc:h2:mem:hibernate;DB_CLOSE_DELAY=-1")
                .setProperty("hibernate.hbm2ddl.auto", "create-only")
                .buildSessionFactory();
        sessions.inTransaction(session -> session.persist(new Item()));
        sessions.inTransaction(session -> session.find(Item.class, 0));
        calls.add(() -> sessions.inTransaction(session -> session.find(Item.class, 0).changes++), Operation.COMMIT);
        return sessions;
    }
}
