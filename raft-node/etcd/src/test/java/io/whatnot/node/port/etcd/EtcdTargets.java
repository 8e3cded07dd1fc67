package io.whatnot.node.port.etcd;

import io.whatnot.core.fuzz.FuzzTarget;
import io.whatnot.core.fuzz.FuzzTargets;
import io.whatnot.node.port.etcd.json.JsonTargets;
import java.util.Map;

/** What only etcd's port reads. */
public final class EtcdTargets implements FuzzTargets {
    @Override
    public Map<String, FuzzTarget> targets() {
        return Map.of("etcd-json", JsonTargets::body);
    }
}
