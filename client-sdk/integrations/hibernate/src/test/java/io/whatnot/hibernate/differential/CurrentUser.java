package io.whatnot.hibernate.differential;

import java.util.function.Supplier;

/** The argument of a filter, as an application would take it from its request. */
public final class CurrentUser implements Supplier<String> {
    static final ThreadLocal<String> NAME = ThreadLocal.withInitial(() -> "a");

    @Override
    public String get() {
        return NAME.get();
    }
}
