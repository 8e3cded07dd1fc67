package io.whatnot.core.state;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.tree.Element;
import org.jspecify.annotations.Nullable;

/** Which namespaces there are and may be; most are made by their first use. */
final class Namespaces {
    private Namespaces() {}

    /** Refuses to use a namespace that is not there and can't be made by first use. */
    static @Nullable Refused refuseUse(State state, String namespace) {
        if (state.elements.hasNamespace(namespace)) {
            return null;
        }
        return state.settings.namespacesByUse() ? refuseOneMore(state, namespace) : noSuch(namespace);
    }

    /** Refuses to hold what was held before in a namespace that was forgotten and that there is no room for. */
    static @Nullable Refused refuseToHold(State state, String namespace) {
        return state.elements.hasNamespace(namespace) ? null : refuseOneMore(state, namespace);
    }

    static Refused noSuch(String namespace) {
        return new Refused(ErrorCode.NO_SUCH_NAMESPACE, "there is no namespace " + namespace);
    }

    static @Nullable Refused refuseOneMore(State state, String namespace) {
        if (state.elements.namespaceCount() < state.settings.namespacesMax()) {
            return null;
        }
        return new Refused(
                ErrorCode.RESOURCE_EXHAUSTED,
                "there are " + state.elements.namespaceCount() + " namespaces, which is the limit, so " + namespace
                        + " can't be created; drop some, or raise the setting namespacesMax");
    }

    /** Makes the namespace, at the step's revision, if it is not there. */
    static void createIfMissing(Step step, String namespace) {
        if (!step.state.elements.hasNamespace(namespace)) {
            long revision = step.revision();
            step.state.elements.createNamespace(
                    namespace, new Element(Value.NONE, 1, revision, revision, Actor.CLUSTER, 0, 0, 0));
        }
    }
}
