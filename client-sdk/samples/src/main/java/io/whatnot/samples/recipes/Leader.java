package io.whatnot.samples.recipes;

import io.whatnot.client.Leadership.Candidacy;
import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;

/** Works in one process at a time, and in another when that one fails. */
public final class Leader {
    private Leader() {}

    /** Returns at once. This process works whenever it leads, until the candidacy is closed. */
    public static Candidacy start(Namespace shop, String name) {
        return shop.leadership("/jobs/billing").run(term -> {
            while (true) { // sleep throws when leadership is lost
                shop.put(
                        "/jobs/billing",
                        Value.of(name + " is at work"),
                        Put.with().lease(term));
                Thread.sleep(1_000);
            }
        });
    }
}
