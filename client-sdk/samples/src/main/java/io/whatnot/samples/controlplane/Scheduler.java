package io.whatnot.samples.controlplane;

import io.whatnot.client.Compare;
import io.whatnot.client.Leadership;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.Op;
import io.whatnot.client.SubtreeCache.Contents;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Gives each new app the zone with the fewest apps. That needs one view of all apps, so only the elected instance does it. */
record Scheduler(Namespace plane, Tree tree) {
    static final String ELECTION = "/elections/scheduler";

    private static final List<String> ZONES = List.of("east", "west");

    /** Joins the election, with the address of this instance as its value. */
    void stand(String url) throws InterruptedException {
        Leadership election = plane.leadership(ELECTION);
        election.onLeader(leader -> leader.ifPresent(
                it -> IO.println("sees the scheduler " + it.client().name())));
        election.run(url, term -> tree.follow(now -> place(now, term)));
    }

    private void place(Contents<String> now, LeaseContext term) throws InterruptedException {
        Set<String> apps = Tree.apps(now).keySet();
        List<String> taken = new ArrayList<>();
        apps.forEach(app -> now.versioned(app + "/zone").ifPresent(zone -> taken.add(zone.value())));
        for (String app : apps) {
            if (!now.values().containsKey(app + "/zone")) {
                String zone =
                        Collections.min(ZONES, Comparator.comparingInt(each -> Collections.frequency(taken, each)));
                taken.add(zone);
                Tree.attempt(
                        app, () -> place(app, now.versioned(app).orElseThrow().modRevision(), zone, term));
            }
        }
    }

    /** Only while this instance leads, and the app is as the cache has shown it. So a deleted app does not come back. */
    private void place(String app, Revision seen, String zone, LeaseContext term) throws InterruptedException {
        plane.transact()
                .when(Compare.held(term), Compare.modRevision(app, seen), Compare.absent(app + "/zone"))
                .then(Op.put(app + "/zone", Value.of(zone)))
                .commit();
    }
}
