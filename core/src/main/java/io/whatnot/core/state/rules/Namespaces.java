package io.whatnot.core.state.rules;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.tree.Element;
import org.jspecify.annotations.Nullable;

/** Creates namespaces and limits their number. Most are created on first use. */
public final class Namespaces {
    private Namespaces() {}

    /** Refuses a namespace that does not exist and can't be created on first use. */
    public static @Nullable Refused refuseUse(State state, String namespace) {
        if (state.elements.hasNamespace(namespace)) {
            return null;
        }
        return state.settings.namespacesByUse() ? refuseOneMore(state, namespace) : noSuch(namespace);
    }

    /** Refuses to reclaim a lease if its namespace was lost and the limit does not allow another namespace. */
    public static @Nullable Refused refuseToHold(State state, String namespace) {
        return state.elements.hasNamespace(namespace) ? null : refuseOneMore(state, namespace);
    }

    public static Refused noSuch(String namespace) {
        return new Refused(ErrorCode.NO_SUCH_NAMESPACE, "there is no namespace " + namespace);
    }

    public static @Nullable Refused refuseOneMore(State state, String namespace) {
        if (state.elements.namespaceCount() < state.settings.namespacesMax()) {
            return null;
        }
        return new Refused(
                ErrorCode.RESOURCE_EXHAUSTED,
                "there are " + state.elements.namespaceCount() + " namespaces, which is the limit, so " + namespace
                        + " can't be created; drop some, or raise the setting namespacesMax");
    }

    /** Creates the namespace at the step's revision, unless it exists. */
    public static void createIfMissing(Step step, String namespace) {
        if (!step.state.elements.hasNamespace(namespace)) {
            long revision = step.revision();
            step.state.elements.createNamespace(
                    namespace, new Element(Value.NONE, 1, revision, revision, Actor.CLUSTER, 0, 0, 0));
        }
    }
}
