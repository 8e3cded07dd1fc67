package io.whatnot.samples.demo;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.ElementView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Three instances of {@link Shop} find each other from the endpoint of the first, and are a cluster. The first is killed, and a fourth comes.
 * Ends with 0 if each sale is in the till at the end, once.
 */
public final class EmbeddedDemo {
    private static final long OPEN_SECONDS = 3;

    private EmbeddedDemo() {}

    /** Argument: a folder for the instances. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        System.exit(run(Path.of(arguments[0])) ? 0 : 1);
    }

    private static boolean run(Path folder) throws IOException, InterruptedException {
        List<String> endpoints = FreeEndpoints.find(4);
        try (Stage stage = new Stage()) {
            for (int i = 0; i < 3; i++) {
                start(stage, folder, endpoints, i);
            }
            stage.await(() -> stage.said("is open").size() == 3);
            TimeUnit.SECONDS.sleep(OPEN_SECONDS);

            stage.say("the first instance, which created the cluster, is killed");
            stage.kill("shop-1");
            start(stage, folder, endpoints, 3);
            stage.await(() -> stage.said("is open").size() == 4);
            TimeUnit.SECONDS.sleep(OPEN_SECONDS);

            for (String name : List.of("shop-2", "shop-3", "shop-4")) {
                stage.tell(name, "close");
            }
            stage.await(() -> stage.said("new prices").size() == 3);
            return isTillRight(stage, String.join(",", endpoints.subList(1, 4)));
        }
    }

    /** The fourth knows the second, for the first is not there any more. */
    private static void start(Stage stage, Path folder, List<String> endpoints, int instance) throws IOException {
        String name = "shop-" + (instance + 1);
        stage.start(
                name,
                Shop.class,
                endpoints.get(instance),
                endpoints.get(instance < 3 ? 0 : 1),
                folder.resolve(name).toString());
    }

    private static boolean isTillRight(Stage stage, String endpoints) throws InterruptedException {
        try (NamespaceManager whatnot = NamespaceManager.connect(endpoints)) {
            Namespace shop = whatnot.namespace("shop");
            long till = shop.get("/till").map(EmbeddedDemo::number).orElse(0L);
            long sold = shop.children("/sold").stream()
                    .mapToLong(EmbeddedDemo::number)
                    .sum();
            stage.say("four instances have made " + sold + " sales, and the till has recorded " + till);
            return till == sold && till > 0;
        }
    }

    private static long number(ElementView element) {
        return Long.parseLong(element.value().text());
    }
}
