package io.whatnot.client.internal.coherence;

import io.whatnot.client.Namespace;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.RelativePath;

/**
 * The paths of a cache, which can never change. They are below a section of their own, so they don't meet the application's locks on
 * paths such as {@code /products/17}. The notes are apart from the leases, so that a reader can create them without a recall.
 */
record Place(Namespace namespace, AbsolutePath path) {
    private static final String OWN = "coherent-cache";

    Place {
        path.resolve(
                RelativePath.parse(OWN + "/writers/" + Long.toHexString(-1))); // refuses a path that leaves no room
    }

    String stripes() {
        return below("stripes");
    }

    String stripe(int stripe) {
        return stripes() + "/" + stripe;
    }

    String allNotes() {
        return below("notes");
    }

    String notes(int stripe) {
        return allNotes() + "/" + stripe;
    }

    String writers() {
        return below("writers");
    }

    String writer(long id) {
        return writers() + "/" + Long.toHexString(id);
    }

    private String below(String section) {
        return path.resolve(RelativePath.parse(OWN + "/" + section)).toString();
    }

    @Override
    public String toString() {
        return "the cache " + path + " in " + namespace.name();
    }
}
