import io.whatnot.client.*;
import io.whatnot.core.model.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;

/** A program for every release that meets the cached leases of a newer client. Never adapt it to a later version. */
public final class Neighbour {
    public static void main(String[] arguments) throws Exception {
        try (NamespaceManager whatnot = Everyday.connect("neighbour", arguments[0])) {
            Namespace shop = whatnot.namespace("shop");
            for (Blocker held : shop.locks("/", Scope.PREFIX).held()) {
                Everyday.say("held", held.target().path(), held.target().mode(), held.holder().name());
            }
            shop.lease("/waited/for").waitTimeout(Everyday.LONG).acquire().close();
            Everyday.say("waited");
            repeat("try", () -> shop.lease("/tried").waitTimeout(Duration.ZERO).acquire());
            repeat("put", () -> shop.put("/written", Value.of("by the neighbour")));
            Everyday.say("in use", shop.lease("/used").tryAcquire().isPresent());
        }
    }

    /** Prints the codes of the refusals, each once. */
    private static void repeat(String what, Callable<?> request) throws Exception {
        Set<ErrorCode> codes = new TreeSet<>();
        while (true) {
            try {
                request.call();
                Everyday.say(what, "succeeded after", codes);
                return;
            } catch (WhatnotException e) {
                codes.add(e.code());
                Thread.sleep(20);
            }
        }
    }
}
