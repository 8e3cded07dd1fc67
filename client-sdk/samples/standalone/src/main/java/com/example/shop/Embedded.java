package com.example.shop;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Raft;
import io.whatnot.core.model.Value;
import java.nio.file.Path;

/** The same with a node in this process, which is a cluster of one until others join. Arguments: its endpoint, and a folder. */
public final class Embedded {
    private Embedded() {}

    public static void main(String[] arguments) throws InterruptedException {
        String self = arguments[0];
        try (NamespaceManager whatnot = NamespaceManager.builder()
                .cluster("shop")
                .withRaft(Raft.node(self).data(Path.of(arguments[1])).voters(1))
                .withGossip(self)
                .build()) {
            Namespace shop = whatnot.namespace("shop");
            System.out.println("paid at revision "
                    + shop.put("/orders/1", Value.of("paid")).revision());
        }
    }
}
