package io.whatnot.hibernate.internal.stale;

import org.jspecify.annotations.Nullable;

/** What the application knows about an entity's row, also after its session has ended. */
sealed interface KnownRow permits RowVersion, WrittenRow {
    /** Null if the row does not exist. */
    @Nullable
    RowVersion current();
}
