package io.whatnot.client.simulation;

import io.whatnot.client.WatchRequest;
import io.whatnot.client.WatchSubscription;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A plain watch of a subtree, which is sometimes replaced by a new one. */
final class OpenWatch implements OpenObject {
    private record Started(WatchSubscription subscription, CheckedListener listener) {}

    private final Application application;
    private final String namespace;
    private final String path;
    private @Nullable Started started;

    OpenWatch(Application application, String namespace, String path) {
        this.application = application;
        this.namespace = namespace;
        this.path = path;
    }

    @Override
    public void use(SplittableRandom dice) {
        if (started != null) {
            if (dice.nextInt(hasEnded() ? 2 : 6) != 0) {
                return;
            }
            started.subscription.close();
        }
        boolean initialState = dice.nextBoolean();
        String who = application.name + " watching " + namespace + ":" + path;
        CheckedListener listener = new CheckedListener(application, who, namespace, path, initialState);
        WatchRequest request = application.namespace(namespace).watch(path).recursive();
        started = new Started((initialState ? request.initialState() : request).startInBackground(listener), listener);
    }

    @Override
    public Optional<String> trouble(Mark since) {
        return started == null || hasEnded() ? Optional.empty() : started.listener.trouble(since);
    }

    @Override
    public boolean hasEnded() {
        return started != null && started.listener.wasRefused();
    }
}
