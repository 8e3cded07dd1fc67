package io.whatnot.client;

/**
 * The failure of a default method that no older method can replace. Each method that is added to a released interface has a
 * default, so that users' fakes and wrappers keep compiling.
 */
final class Unimplemented {
    private Unimplemented() {}

    static UnsupportedOperationException method(Object implementation, String method) {
        return new UnsupportedOperationException(implementation.getClass().getName() + " does not implement " + method
                + "; override this method in that class");
    }
}
