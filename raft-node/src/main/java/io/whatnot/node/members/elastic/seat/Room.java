package io.whatnot.node.members.elastic.seat;

import io.whatnot.core.engine.base.ReplicatedLog.Memory;

/**
 * What the application's process has left for a copy of the data.
 *
 * @param stateBytesMax the largest state that the heap's size allows
 * @param shortage what the host has lacked for some time, such as "its heap is 93 % full"; empty if nothing
 */
public record Room(long stateBytesMax, long freeHeapBytes, String shortage) {
    public static final Room AMPLE = new Room(Long.MAX_VALUE, Long.MAX_VALUE, "");

    /**
     * The room for the state of a full cluster, which sessions and locks take beyond the limit for elements. Another cluster gets no
     * such member, because that one would make it full.
     */
    public Room withReserve() {
        return new Room(Memory.withReserve(stateBytesMax), freeHeapBytes, shortage);
    }

    /**
     * Why a state of this size does not fit, and the way out; empty if it fits.
     *
     * @param droppedBytes an earlier copy, which counts as used heap until the JVM collects it
     */
    public String lacksFor(long stateBytes, long droppedBytes) {
        long fits = Math.min(stateBytesMax, freeHeapBytes / 4 * 3 + droppedBytes);
        if (stateBytes > fits) {
            return "the data takes " + size(stateBytes) + ", but its heap has room for " + size(fits)
                    + ". Give it more heap (-Xmx), or delete elements";
        }
        return "";
    }

    private static String size(long bytes) {
        return (bytes < 10 << 20 ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB");
    }
}
