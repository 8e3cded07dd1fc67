package io.whatnot.node;

/** The version of this build. */
final class Versions {
    private static final String MANIFEST = Versions.class.getPackage().getImplementationVersion();

    /** The version of the artifact, or "development" if it has none. */
    static final String OWN = MANIFEST == null ? "development" : MANIFEST;

    private Versions() {}
}
