package io.whatnot.core.wire;

/** The paths of the methods in whatnot.proto. */
public final class Methods {
    private static final String SERVICE = "/whatnot.v1.Whatnot/";

    public static final String CONTROL = SERVICE + "Control";
    public static final String WATCH = SERVICE + "Watch";
    public static final String STATUS = SERVICE + "Status";
    public static final String LOGIN = SERVICE + "Login";
    public static final String FOUND = SERVICE + "Found";

    private Methods() {}
}
