package io.whatnot.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.testing.LocalCluster;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.SQLDelete;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the database or the application's own SQL changes beyond the row of an entity. {@code -Ddatabase.url} names a server in place of H2. */
@Timeout(120)
final class UnmappedWritesTest {
    private final LocalCluster cluster = new LocalCluster();
    private final Database database = new Database();
    private SessionFactory factory;

    @Entity(name = "member")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Member {
        @Id
        int id;

        String code;

        @Formula("(select count(*) from mail m where m.sender = id)")
        long mails;
    }

    @Entity(name = "login")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Login {
        @Id
        int id;

        String code;
    }

    @Entity(name = "folder")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Folder {
        @Id
        int id;

        @OneToMany(mappedBy = "folder")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Mail> mails;
    }

    /** Deleting it moves it to the folder 2. */
    @Entity(name = "mail")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    @DynamicInsert
    @SQLDelete(sql = "update mail set folder_id = 2 where id = ?")
    static class Mail {
        @Id
        int id;

        int sender = 1;

        @ManyToOne(fetch = FetchType.LAZY)
        Folder folder;
    }

    @BeforeEach
    void start() {
        database.execute(
                "create table member (id int primary key, code varchar(9) unique)",
                "create table login (id int primary key, code varchar(9), foreign key (code) references member (code) on delete cascade on update cascade)",
                "create table folder (id int primary key)",
                "create table mail (id int primary key, sender int, folder_id int default 1)",
                "insert into member values (1, 'old')",
                "insert into login values (1, 'old')",
                "insert into folder values (1), (2)");
        Configuration configuration = new Configuration()
                .setProperty("hibernate.cache.region.factory_class", "whatnot")
                .setProperty("hibernate.cache.whatnot.reader_timeout", "20s")
                .setProperty("hibernate.generate_statistics", "true")
                .setProperty("hibernate.session.events.log", "false");
        configuration
                .getProperties()
                .put("hibernate.cache.whatnot.namespace", cluster.client("only").namespace("shop"));
        configuration.getProperties().put("hibernate.connection.datasource", database.pool);
        List.of(Member.class, Login.class, Folder.class, Mail.class).forEach(configuration::addAnnotatedClass);
        factory = configuration.buildSessionFactory();
    }

    @AfterEach
    void stop() {
        factory.close();
        cluster.close();
        database.close();
    }

    private void awaitHit(Function<Session, ?> read) {
        await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(() -> isHit(read));
    }

    private boolean isHit(Function<Session, ?> read) {
        long before = factory.getStatistics().getPrepareStatementCount();
        factory.fromTransaction(read);
        return factory.getStatistics().getPrepareStatementCount() == before;
    }

    /** What a cached read gives after a write. */
    private <T> T after(Consumer<Session> write, Function<Session, T> read) {
        awaitHit(read);
        factory.inTransaction(write);
        return factory.fromTransaction(read);
    }

    private static Login login(Session session) {
        return session.find(Login.class, 1);
    }

    private static void send(Session session) {
        session.persist(new Mail());
    }

    @Test
    void aCascadeThatOnlyTheDatabaseHas() {
        assertThat(after(session -> session.find(Member.class, 1).code = "new", UnmappedWritesTest::login).code)
                .isEqualTo("new");
        assertThat(after(session -> session.remove(session.find(Member.class, 1)), UnmappedWritesTest::login))
                .isNull();
    }

    @Test
    void itAlsoFollowsABulkStatement() {
        assertThat(after(
                        session -> session.createMutationQuery("delete from member")
                                .executeUpdate(),
                        UnmappedWritesTest::login))
                .isNull();
    }

    @Test
    void aDefaultOwnerAndCustomSql() {
        assertThat(this.<Object>after(
                        UnmappedWritesTest::send,
                        session -> session.find(Folder.class, 1).mails.size()))
                .isEqualTo(1);
        assertThat(this.<Object>after(
                        session -> session.remove(session.find(Mail.class, 0)),
                        session -> session.find(Folder.class, 2).mails.size()))
                .isEqualTo(1);
    }

    @Test
    void aFormulaFallsWithTheTablesOfItsSubquery() {
        assertThat(this.<Object>after(UnmappedWritesTest::send, session -> session.find(Member.class, 1).mails))
                .isEqualTo(1L);
    }

    @Test
    void aNativeStatementDropsOnlyWhatItWrites() {
        awaitHit(UnmappedWritesTest::login);
        factory.inTransaction(
                session -> session.createNativeMutationQuery("insert into mail (id, sender) select id, id from login")
                        .executeUpdate());
        assertThat(isHit(UnmappedWritesTest::login)).isTrue();
        assertThat(after(
                                session -> session.createNativeMutationQuery("update login set code = null")
                                        .executeUpdate(),
                                UnmappedWritesTest::login)
                        .code)
                .isNull();
    }
}
