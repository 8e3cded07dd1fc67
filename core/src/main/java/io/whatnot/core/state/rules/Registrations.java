package io.whatnot.core.state.rules;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.TopicPaths;
import io.whatnot.core.state.Deadline;
import io.whatnot.core.state.Settings;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.tree.Element;
import io.whatnot.core.state.tree.Elements;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Deletes elements, and tracks the deadlines and sessions that delete them automatically. */
public final class Registrations {
    private Registrations() {}

    /** Deletes an element because its ttl has expired or its session has ended. */
    public static void end(Step step, String namespace, AbsolutePath path, Cause cause) {
        Element element = step.state.elements.get(namespace, path);
        if (element == null) {
            throw new IllegalStateException(path + " in " + namespace + " must be deleted but is not registered");
        }
        deleteAll(step, namespace, path, cause, element.actor());
        if (step.state.level() >= FeatureLevel.SIXTEENTH || TopicPaths.isMessage(path, element.ttlMillis())) {
            deleteTemporaryParents(step, namespace, path, cause);
        }
    }

    /** Deletes those above a deleted element that have no other children. */
    public static void deleteTemporaryParents(Step step, String namespace, AbsolutePath deleted, Cause cause) {
        Elements elements = step.state.elements;
        for (int depth = deleted.depth() - 1; depth > 0; depth--) {
            AbsolutePath path = deleted.ancestor(depth);
            Element parent = elements.get(namespace, path);
            if (parent == null || !parent.isTemporaryParent() || elements.countBelow(namespace, path) > 0) {
                return;
            }
            deleteAll(step, namespace, path, cause, Actor.CLUSTER);
        }
    }

    /** Deletes an element and its subtree, deepest first; returns the number of deleted elements. */
    public static int deleteAll(Step step, String namespace, AbsolutePath path, Cause cause, Actor actor) {
        List<Elements.Placed> removed = step.state.elements.remove(namespace, path);
        for (Elements.Placed gone : removed) {
            forget(step.state, namespace, gone.path(), gone.element());
            step.element(namespace, gone.path(), Change.DELETED, cause, actor, gone.element(), gone.element());
        }
        return removed.size();
    }

    /** Refuses to delete a subtree if the events would exceed the limit for one revision. */
    public static @Nullable Refused refuseManyEvents(State state, String namespace, AbsolutePath path) {
        return refuseManyEvents(state, namespace, path, 0, 0);
    }

    /** The same check for a command that also causes other events. */
    public static @Nullable Refused refuseManyEvents(
            State state, String namespace, AbsolutePath path, long otherEvents, long otherBytes) {
        long count = otherEvents + state.elements.countBelow(namespace, path) + (path.isRoot() ? 0 : 1);
        long bytes = otherBytes;
        if (count <= state.settings.eventsMax()) {
            Element itself = state.elements.get(namespace, path);
            if (itself != null && !path.isRoot()) {
                bytes += Step.eventBytes(path, itself.value().size());
            }
            for (Iterator<Elements.Placed> it = state.elements.below(namespace, path, true, path); it.hasNext(); ) {
                Elements.Placed placed = it.next();
                bytes += Step.eventBytes(placed.path(), placed.element().value().size());
            }
        }
        if (count <= state.settings.eventsMax() && bytes <= state.settings.eventBytesMax()) {
            return null;
        }
        return tooManyEvents(state.settings, path, count);
    }

    public static Refused tooManyEvents(Settings settings, AbsolutePath path, long count) {
        return new Refused(
                ErrorCode.RESOURCE_EXHAUSTED,
                "deleting " + path + " recursively needs " + count
                        + " events, and would exceed the limit for one command: " + settings.eventsMax()
                        + " events or " + settings.eventBytesMax() + " bytes; delete it in steps");
    }

    /** Records the element's deadline if it has a ttl, and adds it to its session if it is ephemeral. */
    public static void remember(State state, String namespace, AbsolutePath path, Element element) {
        if (element.deadlineMillis() != 0) {
            state.addDeadline(Deadline.ofElement(element.deadlineMillis(), namespace, path));
        }
        if (element.ephemeralSession() != 0) {
            state.sessions.addEphemeral(element.ephemeralSession(), namespace, path);
        }
    }

    public static void forget(State state, String namespace, AbsolutePath path, Element element) {
        if (element.deadlineMillis() != 0) {
            state.removeDeadline(Deadline.ofElement(element.deadlineMillis(), namespace, path));
        }
        if (element.ephemeralSession() != 0) {
            state.sessions.removeEphemeral(element.ephemeralSession(), namespace, path);
        }
    }
}
