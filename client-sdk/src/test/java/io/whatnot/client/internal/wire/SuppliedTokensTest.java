package io.whatnot.client.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Credentials;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tokens that the application supplies. */
final class SuppliedTokensTest {
    @Test
    void aTokenMayEndWithTheNewlineOfItsFile() {
        assertThat(sent("a.b.c\n")).isCompletedWithValue("a.b.c");
        assertThat(sent("a.b.c\r\n")).isCompletedWithValue("a.b.c");
        assertThat(sent("a.b\nc")).isCompletedExceptionally();
        assertThat(sent("\n")).isCompletedExceptionally();
    }

    @SuppressWarnings("NullAway") // only a login with a password uses the channel
    private static CompletableFuture<String> sent(String supplied) {
        return new SuppliedTokens(new Credentials.Token(() -> supplied), Runnable::run).next(null);
    }
}
