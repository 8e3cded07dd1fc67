package io.whatnot.client.internal.peers;

import java.io.IOException;
import java.util.List;

/**
 * An entry of a cluster in a table or a directory.
 *
 * @param version random, and new with each write
 * @param evidence what the database adds to the record, see {@link Stamp}; otherwise empty
 */
record Row(String name, long version, String content, String evidence) {
    /** Reads all entries of a cluster. */
    interface Source {
        List<Row> readAll() throws IOException;
    }
}
