package io.whatnot.samples.controlplane;

import io.whatnot.client.SubtreeCache;
import io.whatnot.client.SubtreeCache.Contents;
import io.whatnot.client.WhatnotException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** This process's copy of the tree, and the loop in which a controller follows it. */
record Tree(SubtreeCache<String> cache) {
    private static final Pattern APP = Pattern.compile("/tenants/[^/]+/apps/[^/]+");

    /** Brings the world closer to what the tree says. It must be safe to repeat. */
    interface Controller {
        void reconcile(Contents<String> now) throws InterruptedException;
    }

    /** The images of all apps, by their paths. */
    static Map<String, String> apps(Contents<String> now) {
        Map<String, String> apps = new TreeMap<>(now.below("/tenants"));
        apps.keySet().removeIf(path -> !APP.matcher(path).matches());
        return apps;
    }

    /** Calls the controller after each change, and each second, until the thread is interrupted. */
    void follow(Controller controller) throws InterruptedException {
        Semaphore changed = new Semaphore(0);
        SubtreeCache.Listener<String> listener = (_, _) -> changed.release();
        cache.addListener(listener);
        try {
            while (true) {
                var _ = changed.tryAcquire(1, TimeUnit.SECONDS);
                changed.drainPermits();
                controller.reconcile(cache.contents());
            }
        } finally {
            cache.removeListener(listener);
        }
    }

    /** A step for one app. */
    interface Step {
        void run() throws InterruptedException;
    }

    /** A locked tenant, a deleted app or an outage fails only this step. The next round sees what is left to do. */
    static void attempt(String app, Step step) throws InterruptedException {
        try {
            step.run();
        } catch (WhatnotException e) {
            IO.println("puts off " + app + ": " + e.code());
        }
    }
}
