package io.whatnot.compare;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.compare.load.Load;
import io.whatnot.compare.load.StockLoads;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The program behind {@code scripts/compare --annotation}: {@code @WithLease} and {@code call} take turns in a cluster of three. Then the {@link JpaSales} of this version and of the latest release do. */
public final class AnnotationMain {
    private static final int WARM_TURNS = 10;
    private static final int TURNS = 21;

    private AnnotationMain() {}

    /** The arguments are the URL of PostgreSQL, whatnot-all of this version and of the latest release, and the script's options. */
    public static void main(String[] args) throws Exception {
        Duration turn = Duration.ofMillis(List.of(args).contains("--quick") ? 10 : 400);
        List<NamespaceManager> instances = new ArrayList<>();
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            while (instances.size() < 3) {
                instances.add(NamespaceManager.builder()
                        .cluster("shop")
                        .withPeers(Peers.jdbc(new DriverManagerDataSource(args[0], "shop", "test"))
                                .host("127.0.0.1"))
                        .build());
            }
            Namespace shop = instances.get(2).namespace("shop");
            shop.lease("/start").acquire().close();
            context.registerBean(Namespace.class, () -> shop);
            context.register(StockLoads.Stock.class);
            context.refresh();
            StockLoads.Stock stock = context.getBean(StockLoads.Stock.class);
            System.out.println("| per second | threads | `call` | `@WithLease` | ratio |\n|---|--:|--:|--:|--:|");
            for (boolean isCached : List.of(false, true)) {
                for (int threads : List.of(64, 1)) {
                    compare(
                            (isCached ? "cached leases" : "leases") + " | " + threads,
                            StockLoads.calling(shop, isCached, threads),
                            StockLoads.annotated(stock, isCached, threads),
                            turn);
                }
            }
        } finally {
            instances.forEach(NamespaceManager::close);
        }
        compareVersions(args[0], Path.of(args[1]), Path.of(args[2]), turn);
    }

    private static void compareVersions(String url, Path jar, Path release, Duration turn) throws Exception {
        List<Function<Duration, double[]>> versions = List.of(salesWith(release, url), salesWith(jar, url));
        double[][] rates = new double[2][TURNS];
        double[] statements = new double[2];
        for (int i = 0; i < 5 * WARM_TURNS + TURNS; i++) {
            for (int version = 0; version < 2; version++) {
                double[] result = versions.get(version).apply(turn);
                rates[version][i % TURNS] = result[0];
                statements[version] = result[1];
            }
        }
        System.out.printf(
                "%n| `@WithLease` around `@Transactional` | the last release | this version | ratio |%n|---|--:|--:|--:|%n"
                        + "| sales per second | %,.0f | %,.0f | %s |%n| statements of a sale | %.2f | %.2f | |%n",
                median(rates[0]),
                median(rates[1]),
                Table.ratio(median(rates[1]) / median(rates[0])),
                statements[0],
                statements[1]);
        for (Function<Duration, double[]> sales : versions) {
            ((AutoCloseable) sales).close();
        }
    }

    @SuppressWarnings("unchecked") // its class says so
    private static Function<Duration, double[]> salesWith(Path whatnot, String url) throws Exception {
        List<URL> jars = new ArrayList<>(List.of(whatnot.toUri().toURL()));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!Path.of(entry).toFile().getName().matches("whatnot-(?!compare).*")) {
                jars.add(Path.of(entry).toUri().toURL());
            }
        }
        ClassLoader loader = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        Thread.currentThread().setContextClassLoader(loader);
        return (Function<Duration, double[]>) loader.loadClass(JpaSales.class.getName())
                .getConstructor(String.class)
                .newInstance(url);
    }

    private static void compare(String title, Load calling, Load annotated, Duration turn) throws Exception {
        double[][] rates = new double[2][TURNS];
        for (int i = 0; i < WARM_TURNS + TURNS; i++) {
            rates[0][i % TURNS] = calling.turn(turn);
            rates[1][i % TURNS] = annotated.turn(turn);
        }
        double byCall = median(rates[0]);
        double byAnnotation = median(rates[1]);
        System.out.printf(
                "| %s | %,.0f | %,.0f | %s |%n", title, byCall, byAnnotation, Table.ratio(byAnnotation / byCall));
    }

    private static double median(double[] rates) {
        Arrays.sort(rates);
        return rates[rates.length / 2];
    }
}
