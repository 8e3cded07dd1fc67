package io.whatnot.node.faults.clients;

import io.whatnot.client.Consistency;
import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.util.Random;

/** W20: one client writes through any node, and another reads at the leader right afterwards. A follower can answer before the leader knows. */
public final class ReadElsewhereLoad implements Load {
    private final Client client;
    private final Namespace writer;
    private final Namespace reader;
    private final String path;

    public ReadElsewhereLoad(Client client, Namespace writer, Namespace reader) {
        this.client = client;
        this.writer = writer;
        this.reader = reader;
        this.path = "/w20/" + client.name();
    }

    @Override
    public void step(Random random) throws InterruptedException {
        try {
            Revision written = put();
            boolean isSeen = reader.get(path, Consistency.LINEARIZABLE)
                    .filter(element -> element.modRevision().value() >= written.value())
                    .isPresent();
            if (!isSeen && put().epoch() == written.epoch()) { // a new epoch may have lost it
                client.history()
                        .violation("I1 a read has each write that was answered: not " + path + " at " + written);
            }
        } catch (WhatnotException e) {
            client.expect(e);
        }
    }

    private Revision put() throws InterruptedException {
        return writer.put(path, Value.of("written")).revision();
    }
}
