package io.whatnot.node.members.elastic;

import io.whatnot.core.embedded.Directory;
import io.whatnot.core.wire.CurrentSecret;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A platform with a list that the instances keep, a record, and no proofs. */
record SimulatedDirectory(SimulatedInstance instance, Set<String> listed) implements Directory {
    @Override
    public String service() {
        return instance.service();
    }

    @Override
    public String ownEndpoint() {
        return instance.endpoint;
    }

    /** It takes two statements in a database. */
    @Override
    public List<String> endpoints() throws IOException {
        instance.requirePlatform();
        instance.requirePlatform();
        listed.add(instance.endpoint);
        return List.copyOf(listed);
    }

    @Override
    public void remove(Collection<String> endpoints) throws IOException {
        instance.requirePlatform();
        listed.removeAll(endpoints);
    }

    @Override
    public Optional<RecordStore> recordOf(String cluster) {
        return instance.recordOf(cluster);
    }

    @Override
    public Optional<Duration> fencedAfter() {
        return instance.fencedAfter();
    }

    @Override
    public @Nullable CurrentSecret secret() {
        return null;
    }
}
