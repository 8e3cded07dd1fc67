package io.whatnot.core.testing.proxy;

/** What the proxy does with a new connection. */
public sealed interface Route {
    /**
     * Passes it to the target, over the two {@linkplain Link links} between these parties.
     *
     * @param from any name for the party that has connected
     * @param to any name for the party at the target
     */
    record Forward(String from, String to, String target) implements Route {}

    /** The connection reaches no server. */
    enum Drop implements Route {
        CLOSE,
        /** It gets no answer, not even a reset, as if the machine had vanished. */
        SWALLOW
    }
}
