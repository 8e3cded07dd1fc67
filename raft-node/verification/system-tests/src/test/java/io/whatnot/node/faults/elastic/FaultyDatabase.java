package io.whatnot.node.faults.elastic;

import com.google.protobuf.TextFormat;
import com.zaxxer.hikari.util.DriverDataSource;
import io.whatnot.core.testing.proxy.FaultyProxy;
import io.whatnot.core.testing.proxy.Link;
import io.whatnot.core.testing.proxy.Route;
import io.whatnot.node.raft.v1.ElasticMessages.StoredRecord;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.h2.tools.Server;
import org.jspecify.annotations.Nullable;

/** A database that each instance reaches through a proxy of its own. Without a URL, it is H2 in this process. */
final class FaultyDatabase implements AutoCloseable {
    static final Pattern SERVER = Pattern.compile("//127\\.0\\.0\\.1:([0-9]+)");

    private static final String DATABASE = "database";
    private static final String STANDBY = InstanceProcess.TABLE + "_standby";

    enum Trouble {
        /** As during a restart. */
        REFUSES,
        /** Statements arrive when it is over. */
        IS_SILENT,
        /** The present connections never answer again, nor do those that begin meanwhile. */
        FAILS_OVER,
        IS_SLOW,
        /** Connections break while statements and answers are on their way. */
        RESETS
    }

    private record Spell(Trouble trouble, Predicate<String> hits) {}

    private final FaultyProxy proxy;
    private final @Nullable Server h2;
    private final String url;
    private final int port;
    private final Connection direct;
    private final List<Spell> spells = new CopyOnWriteArrayList<>();
    private final Random random;
    private volatile boolean hasStandby;

    FaultyDatabase(String given, long seed) throws IOException {
        random = new Random(seed);
        try {
            System.setProperty("h2.bindAddress", "127.0.0.1");
            h2 = given.isEmpty()
                    ? Server.createTcpServer("-tcpPort", "0", "-tcpDaemon").start()
                    : null;
            String name = "mem:faults" + System.nanoTime();
            url = h2 == null ? given : "jdbc:h2:tcp://127.0.0.1:" + h2.getPort() + "/" + name + ";NETWORK_TIMEOUT=5000";
            direct = DriverManager.getConnection(h2 == null ? url : "jdbc:h2:" + name, "shop", "test");
            try (var statement = direct.createStatement()) {
                statement.execute("drop table if exists " + InstanceProcess.TABLE);
            }
        } catch (SQLException e) {
            throw new IOException("the database can't be used: " + e.getMessage(), e);
        }
        Matcher server = SERVER.matcher(url);
        port = server.find() ? Integer.parseInt(server.group(1)) : 0;
        proxy = new FaultyProxy(seed);
    }

    /** The URL for the instance at this address. */
    String urlFor(String address) throws IOException {
        Route forward = new Route.Forward(address, DATABASE, "127.0.0.1:" + port);
        String endpoint = proxy.listen(
                "127.0.0.1:0",
                source -> has(address, Trouble.REFUSES)
                        ? Route.Drop.CLOSE
                        : has(address, Trouble.FAILS_OVER) ? Route.Drop.SWALLOW : forward);
        return SERVER.matcher(url).replaceFirst("//" + endpoint);
    }

    /** The instances at these addresses meet that trouble. Returns when it is over. */
    void trouble(Trouble trouble, Predicate<String> addresses, Duration time) throws InterruptedException {
        Spell spell = new Spell(trouble, addresses);
        spells.add(spell);
        proxy.impose(this::adjust);
        for (long second = 0; second < time.toSeconds(); second++) {
            TimeUnit.SECONDS.sleep(1);
            proxy.changeAll((from, to, link) -> {
                if (trouble == Trouble.RESETS && to.equals(DATABASE) && addresses.test(from) && random.nextBoolean()) {
                    link.breakConnections();
                }
            });
        }
        spells.remove(spell);
        proxy.impose(this::adjust);
    }

    /** The standby catches up, and then falls behind again. At first it has nothing. */
    void replicate() throws IOException {
        run("drop table if exists " + STANDBY);
        run("create table " + STANDBY + " as select * from " + InstanceProcess.TABLE);
        hasStandby = true;
    }

    /** The table gets the standby's rows while nobody reaches it. Its record shows that another server has written it. */
    void failOver() throws IOException, InterruptedException {
        Spell down = new Spell(Trouble.REFUSES, address -> true);
        spells.add(down);
        proxy.impose(this::adjust);
        TimeUnit.SECONDS.sleep(1);
        run("delete from " + InstanceProcess.TABLE);
        if (hasStandby) {
            run("insert into " + InstanceProcess.TABLE + " select cluster_name, name, version,"
                    + " replace(content, '# written in ', '# written in former-') from " + STANDBY);
        }
        spells.remove(down);
        proxy.impose(this::adjust);
    }

    /** Whether statements of the instance at this address meet no trouble now. */
    boolean worksFor(String address) {
        return spells.stream().noneMatch(spell -> spell.hits.test(address));
    }

    /** The cluster's record, read on a way without faults. */
    StoredRecord record() throws IOException {
        try (var statement = direct.createStatement();
                var row = statement.executeQuery(
                        "select content from " + InstanceProcess.TABLE + " where name = 'record'")) {
            return TextFormat.parse(row.next() ? row.getString(1) : "", StoredRecord.class);
        } catch (SQLException e) {
            throw new IOException("the record can't be read: " + e.getMessage(), e);
        }
    }

    /** Runs a statement on a way without faults. */
    void run(String sql) throws IOException {
        try (var statement = direct.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IOException(sql + " has failed", e);
        }
    }

    DataSource withoutFaults() {
        return new DriverDataSource(url, null, new Properties(), "shop", "test");
    }

    private boolean has(String address, Trouble trouble) {
        return spells.stream().anyMatch(spell -> spell.trouble == trouble && spell.hits.test(address));
    }

    private void adjust(String from, String to, Link link) {
        String address = to.equals(DATABASE) ? from : to;
        if (has(address, Trouble.REFUSES)) {
            link.breakConnections();
        }
        if (has(address, Trouble.IS_SILENT)) {
            link.stall();
        }
        if (has(address, Trouble.FAILS_OVER)) {
            link.silenceConnections();
        }
        link.delay(has(address, Trouble.IS_SLOW) ? 3_000 : has(address, Trouble.RESETS) ? 400 : 0);
    }

    @Override
    public void close() throws IOException {
        proxy.close();
        if (h2 != null) {
            h2.stop();
        }
        try {
            direct.close();
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }
}
