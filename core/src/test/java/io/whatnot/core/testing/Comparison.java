package io.whatnot.core.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Entry;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.Settings;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/** What makes the state machine and the reference model comparable. */
public final class Comparison {
    /** Out of reach of any workload. */
    static final long STATE_BYTES_MAX = 1L << 39;

    private Comparison() {}

    /** The settings that say the same as the limits. The limits of bytes of kept answers and of the whole state are out of reach. */
    public static Settings settings(Limits limits) {
        return new Settings(
                limits.namespacesMax(),
                limits.elementsMax(),
                limits.valueBytesMax(),
                limits.sessionsMax(),
                limits.ownedMax(),
                limits.waitersMax(),
                limits.answersMax(),
                Long.MAX_VALUE,
                limits.eventsMax(),
                limits.eventBytesMax(),
                STATE_BYTES_MAX,
                limits.namespacesByUse());
    }

    /** The same without the messages of refusals, which are for people, and without times, which are for metrics. */
    public static Applied withoutMessages(Applied applied) {
        return new Applied(
                applied.timeMillis(),
                applied.revision(),
                applied.results().stream().map(Comparison::withoutMessage).toList(),
                applied.events(),
                applied.pushes().stream()
                        .map(push -> new Applied.Push(push.id(), withoutMessage(push.result())))
                        .toList(),
                applied.dropped(),
                applied.accessChanges(),
                applied.senders(),
                List.of(),
                List.of(),
                List.of(),
                List.of());
    }

    /**
     * Requires that a replica does with an entry what another did. Where images have no texts, a restored replica has
     * other words for a stored refusal.
     */
    public static void requireSameOnReplica(NamespaceStateMachine replica, Entry entry, Applied expected) {
        boolean textsAreState = replica.state().level() < FeatureLevel.TWELFTH;
        Applied applied = replica.apply(entry);
        assertThat(applied).isEqualTo(textsAreState ? expected : withWordsOf(applied, expected));
    }

    /** {@code applied}, but each refusal among its results has the message of that in {@code other}. */
    private static Applied withWordsOf(Applied other, Applied applied) {
        List<Result> results = new ArrayList<>(applied.results());
        for (int i = 0; i < results.size(); i++) {
            if (results.get(i) instanceof Refused refused && other.results().get(i) instanceof Refused words) {
                results.set(i, new Refused(refused.code(), words.message(), refused.detail()));
            }
        }
        return new Applied(
                applied.timeMillis(),
                applied.revision(),
                results,
                applied.events(),
                applied.pushes(),
                applied.dropped(),
                applied.accessChanges(),
                applied.senders(),
                applied.waitMillis(),
                applied.holdMillis(),
                applied.queueEvents(),
                applied.keyRevisions());
    }

    /** The same without the message of a refusal, without which of several deadlocks it names, and without the bytes of the state, which the model does not count. */
    public static Result withoutMessage(Result result) {
        if (result instanceof Result.Settings settings) {
            return new Result.Settings(
                    settings.revision(),
                    settings.settings().stream()
                            .map(setting -> setting.name().equals("stateBytesMax") ? withoutUse(setting) : setting)
                            .sorted(Comparator.comparing(Result.SettingView::name))
                            .toList());
        }
        return result instanceof Refused refused
                ? new Refused(
                        refused.code(),
                        "",
                        refused.detail() instanceof Result.Detail.Deadlock ? Result.Detail.NONE : refused.detail())
                : result;
    }

    private static Result.SettingView withoutUse(Result.SettingView setting) {
        return new Result.SettingView(
                setting.name(), setting.value(), setting.min(), setting.max(), OptionalLong.empty());
    }
}
