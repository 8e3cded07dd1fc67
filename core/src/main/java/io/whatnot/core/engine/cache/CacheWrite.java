package io.whatnot.core.engine.cache;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a command does to one cache, if it succeeds.
 *
 * @param mark the mark that gets these keys; null if they are only invalidated
 */
public record CacheWrite(CachePaths cache, @Nullable AbsolutePath mark, CacheKeys keys) {
    /** The changes of a command that does nothing but write caches. Empty for any other, also if it only registers a writer. */
    @SuppressWarnings("MixedMutabilityReturnType")
    public static List<ElementCommand> changesIn(Command command) {
        if (command instanceof ElementCommand change) {
            return isOne(change) ? List.of(change) : List.of();
        }
        List<ElementCommand> changes = new ArrayList<>(0);
        if (command instanceof Transaction transaction && transaction.compares().isEmpty()) {
            for (Transaction.Operation operation : transaction.then()) {
                if (!(operation instanceof Transaction.Operation.Change change && isOne(change.command()))) {
                    return List.of();
                }
                changes.add(change.command());
            }
        }
        return changes;
    }

    private static boolean isOne(ElementCommand change) {
        return CachePaths.isOfWrite(change.path())
                && (change instanceof ElementCommand.Put put
                        ? put.value().size() > 0
                        : change instanceof ElementCommand.Delete && isMark(change.path()));
    }

    private static boolean isMark(AbsolutePath path) {
        return path.section(path.depth() - 2).equals(CachePaths.MARKS);
    }

    /** @param change one of {@link #changesIn} */
    static CacheWrite of(ElementCommand change) {
        AbsolutePath path = change.path();
        Value value = change instanceof ElementCommand.Put put ? put.value() : Value.NONE;
        return new CacheWrite(
                Objects.requireNonNull(CachePaths.around(change.namespace(), path)),
                isMark(path) ? path : null,
                CacheKeys.decode(value.buffer()));
    }
}
