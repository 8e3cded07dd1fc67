package io.whatnot.core.engine.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Token;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import java.io.IOException;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The format of events in the history. */
final class StoredEventTest {
    private final Random random = new Random(1);

    @Test
    void everyEventIsReadAsItWasWrittenAndTakesExactlyItsSize() throws IOException {
        for (int i = 0; i < 5_000; i++) {
            WatchEvent event = event();
            byte[] bytes = new byte[StoredEvent.size(event)];

            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            StoredEvent.write(event, out);
            CodedInputStream in = CodedInputStream.newInstance(bytes);

            assertThat(out.spaceLeft()).as("%s", event).isZero();
            assertThat(StoredEvent.read(event.namespace(), event.revision(), in))
                    .isEqualTo(event);
            assertThat(in.isAtEnd()).as("%s", event).isTrue();
        }
    }

    private WatchEvent event() {
        return new WatchEvent(
                "shop",
                new Revision(number()),
                random.nextInt(100_000),
                path(),
                oneOf(Change.values()),
                oneOf(Cause.values()),
                new Actor(text(), number(), text(), text()),
                number(),
                value(),
                value(),
                number(),
                random.nextBoolean() ? null : new Token(1 + number()),
                target(),
                text());
    }

    private @Nullable Target target() {
        return switch (random.nextInt(3)) {
            case 0 -> new Target(path(), oneOf(Scope.values()), oneOf(Mode.values()));
            case 1 -> Target.claim(path(), 1 + random.nextInt(1_000)).servedBy(path());
            default -> null;
        };
    }

    private @Nullable Value value() {
        byte[] bytes = new byte[oneOf(0, 1, 127, 128, 20_000)];
        random.nextBytes(bytes);
        return random.nextInt(3) == 0 ? null : Value.of(bytes, oneOf("", "text/plain"));
    }

    private AbsolutePath path() {
        return AbsolutePath.parse(oneOf("/", "/a", "/größe/😀", "/long/" + "x".repeat(200)));
    }

    private String text() {
        return oneOf("", "alice", "東京 😀", "y".repeat(50), "z".repeat(128));
    }

    private long number() {
        return random.nextLong() >>> (2 + random.nextInt(62));
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
