package io.whatnot.core.testing.etcd;

import io.whatnot.core.engine.keys.KeyWatchRequest;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.Result;
import java.util.function.Consumer;

/**
 * How one client reaches the nodes. All calls and all callbacks are on the thread of the workload. An answer may never
 * come. {@link ErrorCode#TIMEOUT} stands for an unknown outcome; any other refusal promises that nothing has changed.
 */
public interface KeyWay {
    /** The key namespace. */
    String NAMESPACE = "etcd";

    /** A stream with one watch. */
    interface Watch {
        void requestProgress();

        void close();
    }

    int nodes();

    /** Names the node at this place. A node keeps its name when it restarts. */
    String name(int node);

    void write(int node, KeyCommand command, Consumer<Result> answer);

    void read(int node, KeyOperation.Get get, boolean linearizable, Consumer<Result> answer);

    Watch watch(int node, KeyWatchRequest request, Consumer<WatchNews> listener);

    /** The node has not answered in time, so the next call needs a new connection. */
    void reconnect(int node);
}
