package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.cli.bench.StormCommand;
import io.whatnot.cli.elements.WatchCommand;
import io.whatnot.cli.etcd.Copy;
import io.whatnot.cli.locks.TopCommand;
import io.whatnot.client.Admin;
import io.whatnot.client.NodeStatus;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.Token;
import io.whatnot.core.model.WatchEvent;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The components of these records are the keys of {@code --output json}, which users' scripts read. */
final class JsonKeysTest {
    /** What commands pass to {@code ConnectedCommand.isShownAsJson}, and the results inside a transaction. */
    private static final List<Class<?>> SHOWN = List.of(
            Admin.Member.class,
            Admin.Restored.class,
            Copy.Copied.class,
            ElementView.class,
            NodeStatus.class,
            Result.Decision.class,
            Result.Deleted.class,
            Result.Done.class,
            Result.Found.class,
            Result.Identity.class,
            Result.Locks.class,
            Result.NamespaceView.class,
            Result.PolicyView.class,
            Result.Pool.class,
            Result.Registered.class,
            Result.SessionTrace.class,
            Result.SessionView.class,
            Result.SettingView.class,
            Result.Transacted.class,
            Result.UserView.class,
            Result.Waits.class,
            Result.Written.class,
            Role.class,
            StormCommand.Outcome.class,
            TopCommand.Contended.class,
            WatchCommand.Timed.class,
            WatchEvent.class);

    /** {@code Json} writes these records as a number or a text. */
    private static final Set<Class<?>> PLAIN = Set.of(LeaseId.class, Revision.class, Token.class);

    private static final String KEYS = """
            Actor: name session user role
            Blocker: id waiting target holder owner label sinceMillis remainingMillis caching
            Blocking: id waiting target holder owner label since from blockedMillis ended
            Contended: lock waiting
            Copied: revision keys bytes leases expired sourceChange
            Decision: revision allowed role permission
            Deleted: revision count
            Done: revision
            Dropped: count longestMillis until
            ElementView: path value version createRevision modRevision actor ttlMillis ephemeralSession prune
            Found: revision element
            Identity: revision accessControl user roles administrator readable
            Locks: revision timeMillis held waiting more
            Member: name endpoint raft role
            NamespaceView: name createRevision elements deadlockBreak holdsKeys
            NodeStatus: endpoint problem cluster node role leader term appliedIndex revision version level levelMax counts clusterId recoveryLeftMillis epoch log leaderSince waitsFor
            Offset: fromMillis untilMillis offsetMillis
            Outcome: requests refused holderKeptLock
            Period: kind from until
            Permission: allowed rights namespaces path startsWith
            PolicyView: path idleAfterMillis retainValues
            Pool: revision pool held waiting
            PoolView: path size prefix used claims waiting
            PruneView: policy idleAfterMillis retainValues idleMillis
            Registered: revision path
            Restored: counts notes complete
            Role: name permissions
            SessionTrace: revision timeMillis session ttlMillis remainingMillis requests more
            SessionView: session ttlMillis remainingMillis leases waiting ephemerals
            SettingView: name value min max used
            Target: path scope mode slots pool
            Timed: time event
            Traced: namespace targets request position blockers
            Transacted: revision succeeded results
            UserView: name roles hasPassword administrator
            WaitRecord: id client owner label targets since waitedMillis outcome position blockers moreBlockers
            Waiting: request position blockers
            Waits: revision node now since matched waits dropped periods clock
            WatchEvent: namespace revision index path change cause actor timeMillis value previous version token target note
            Written: revision version
            """;

    @Test
    void everyRecordKeepsItsKeys() {
        Set<String> keys = new TreeSet<>();
        SHOWN.forEach(type -> collect(type, keys));
        assertThat(keys)
                .as("add each new key here; never remove or rename one")
                .containsExactlyInAnyOrderElementsOf(KEYS.lines().toList());
    }

    private static void collect(Type type, Set<String> keys) {
        if (type instanceof ParameterizedType generic) {
            Arrays.stream(generic.getActualTypeArguments()).forEach(each -> collect(each, keys));
        } else if (type instanceof Class<?> shown && shown.isRecord() && !PLAIN.contains(shown)) {
            List<RecordComponent> components = List.of(shown.getRecordComponents());
            String names = components.stream().map(RecordComponent::getName).collect(Collectors.joining(" "));
            if (keys.add(shown.getSimpleName() + ": " + names)) {
                components.forEach(each -> collect(each.getGenericType(), keys));
            }
        }
    }
}
