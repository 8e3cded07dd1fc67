package io.whatnot.node.members.elastic.model;

import static io.whatnot.node.members.elastic.model.Fingerprint.mix;

/**
 * A version of the platform's record.
 *
 * @param term the term of the last leader that wrote
 * @param listed the members that may be voters
 */
record Version(Generation generation, int term, int listed, boolean hasLongTtl) {
    /** There is no record. */
    static final Version NONE = new Version(Generation.NONE, 0, 0, false);

    long fingerprint() {
        return mix(mix(generation.fingerprint(), term), 2L * listed + (hasLongTtl ? 1 : 0));
    }

    @Override
    public String toString() {
        return "g%d t%d epoch %d lists %s%s"
                .formatted(
                        generation.number(),
                        term,
                        generation.epoch(),
                        Ids.names(listed),
                        hasLongTtl ? ", long ttl" : "");
    }
}
