package io.whatnot.node.faults.checkers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * W14: when a fault has passed, every open object of a client works again or has told its user that it ended, and none
 * ends because of a passing fault. No fault here is a reason to end a watch, cache, kept element or candidacy. A lease
 * may be lost, unless the next check says that leases must last.
 *
 * <p>An object's lines are {@code wanted KIND}, {@code unwanted}, {@code works}, {@code delayed WHY}, {@code ended WHY} and {@code lost
 * WHY}. A client's are {@code check}, {@code checked LEASES_MUST_LAST} and {@code closing}.
 */
final class OpenObjectChecker {
    private static final String WORKS_AGAIN = "I23 an open object works again or tells its user";
    private static final String LASTS = "I23 no passing fault ends an open object";

    private enum State {
        /** It has given no sign since the check began. */
        SILENT,
        WORKS,
        /** A lease whose user was told of the loss during this check. The user acquires another. */
        LOST,
        /** A violation was reported, and is not reported again. */
        BROKEN
    }

    private static final class Tracked {
        final String name;
        State state = State.WORKS;
        String delay = "";

        Tracked(String name) {
            this.name = name;
        }
    }

    private static final class Owner {
        final Map<String, Tracked> objects = new LinkedHashMap<>();
        /** The leases that were lost since the last check ended. */
        final List<Line> losses = new ArrayList<>();

        long checkBeganNanos;
        boolean isClosing;
    }

    private final BiConsumer<String, String> violated;
    private final Map<String, Owner> owners = new HashMap<>();
    private long checks;
    private long checkMillisMax;
    private long worked;
    private long lost;

    OpenObjectChecker(BiConsumer<String, String> violated) {
        this.violated = violated;
    }

    void noted(Line line) {
        Owner owner = owners.computeIfAbsent(line.what().split("#", -1)[0], client -> new Owner());
        if (owner.isClosing) {
            return;
        }
        switch (line.word(0)) {
            case "wanted" -> owner.objects.put(line.what(), new Tracked(line.word(1) + " " + line.what()));
            case "unwanted" -> owner.objects.remove(line.what());
            case "check" -> {
                owner.checkBeganNanos = line.nanos();
                owner.objects.values().forEach(object -> change(object, State.SILENT));
            }
            case "checked" -> judge(owner, line);
            case "closing" -> owner.isClosing = true;
            default -> {
                Tracked object = owner.objects.get(line.what());
                if (object != null) {
                    noted(owner, object, line);
                }
            }
        }
    }

    private void noted(Owner owner, Tracked object, Line line) {
        switch (line.word(0)) {
            case "works" -> {
                worked++;
                change(object, State.WORKS);
            }
            case "delayed" -> object.delay = "; its last line is " + line;
            case "lost" -> {
                lost++;
                owner.losses.add(line);
                change(object, State.LOST);
            }
            case "ended" -> {
                violated.accept(LASTS, object.name + " ended: " + line);
                change(object, State.BROKEN);
            }
            default -> throw new IllegalArgumentException("no line of a history: " + line);
        }
    }

    private static void change(Tracked object, State next) {
        if (object.state != State.BROKEN) {
            object.state = next;
            object.delay = "";
        }
    }

    private void judge(Owner owner, Line checked) {
        checks++;
        checkMillisMax =
                Math.max(checkMillisMax, TimeUnit.NANOSECONDS.toMillis(checked.nanos() - owner.checkBeganNanos));
        for (Tracked object : owner.objects.values()) {
            if (object.state == State.SILENT) {
                violated.accept(
                        WORKS_AGAIN, object.name + " did neither in the check until " + checked.nanos() + object.delay);
                change(object, State.BROKEN);
            }
        }
        if (Boolean.parseBoolean(checked.word(1))) {
            owner.losses.forEach(loss -> violated.accept(LASTS, "a lease with the default ttl was lost: " + loss));
        }
        owner.losses.clear();
    }

    /** How much there was to judge. */
    String summary() {
        return checks + " checks of a client's open objects, each within " + checkMillisMax + " ms; " + worked
                + " times one worked, " + lost + " leases were reported lost";
    }
}
