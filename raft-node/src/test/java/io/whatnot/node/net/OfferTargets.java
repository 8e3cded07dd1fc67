package io.whatnot.node.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** What looks into the first bytes of a connection, for the fuzzer. */
public final class OfferTargets {
    private OfferTargets() {}

    /** It consumes nothing, and further bytes don't change its decision. */
    public static void offer(byte[] input) {
        ByteBuf all = Unpooled.wrappedBuffer(input);
        Boolean early = Offer.hasEntries(all.slice(0, input.length / 2));
        Boolean late = Offer.hasEntries(all);
        if (all.readerIndex() != 0 || (early != null && !early.equals(late))) {
            throw new AssertionError("first " + early + ", then " + late);
        }
    }
}
