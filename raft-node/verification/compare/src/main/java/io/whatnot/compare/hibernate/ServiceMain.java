package io.whatnot.compare.hibernate;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The JVM of one provider. It answers {@link ServiceProcess} with lines of numbers, and ends at the first failure. */
public final class ServiceMain {
    /** They warn that there is only loopback, and no library for metrics. */
    private static final List<String> UNWANTED_WARNINGS = List.of(
            "org.jgroups.stack.Configurator", "io.netty.util.internal.MacAddressUtil", "org.infinispan.metrics");

    private ServiceMain() {}

    /** The arguments are the provider and the database's URL. With a number of rows after them, it runs only an export. */
    public static void main(String[] args) throws IOException {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        System.setProperty("org.jboss.logging.provider", "slf4j");
        UNWANTED_WARNINGS.forEach(logger -> System.setProperty("org.slf4j.simpleLogger.log." + logger, "error"));
        Provider provider = Provider.valueOf(args[0]);
        String name = args[0].toLowerCase(Locale.ROOT);
        if (args.length > 2) {
            Service service = new Service(provider, args[1], "export_" + name, Export.ENTITIES);
            Export.Heap heap = Export.run(service, Integer.parseInt(args[2]));
            answer(heap.duringBytes(), heap.afterBytes());
        } else {
            var entities = Stream.concat(Items.ENTITIES.stream(), Owner.ENTITIES.stream())
                    .toList();
            serve(new Turns(new Service(provider, args[1], "turns_" + name, entities)));
        }
        Runtime.getRuntime().halt(0);
    }

    /** The first answer says that the service is ready. A request has a scenario and the milliseconds of its turn. */
    private static void serve(Turns turns) throws IOException {
        answer(0);
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String request = requests.readLine(); request != null; request = requests.readLine()) {
            String[] words = request.split(" ", -1);
            answer(turns.run(Scenario.valueOf(words[0]), Duration.ofMillis(Long.parseLong(words[1])))
                    .numbers());
        }
    }

    private static void answer(long... numbers) {
        System.out.println(LongStream.of(numbers).mapToObj(Long::toString).collect(Collectors.joining(" ")));
    }
}
