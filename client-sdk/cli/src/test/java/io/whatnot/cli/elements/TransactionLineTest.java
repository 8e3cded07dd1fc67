package io.whatnot.cli.elements;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.TransactionRequest;
import io.whatnot.core.model.Result;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Lines of a transaction, done by a cluster of one in this process. */
final class TransactionLineTest {
    private final NamespaceManager whatnot = NamespaceManager.local();

    @AfterEach
    void close() {
        whatnot.close();
    }

    private Result.Transacted transact(String... lines) throws InterruptedException {
        TransactionRequest request = whatnot.namespace("n").transact();
        List.of(lines).forEach(line -> TransactionLine.parse(line).addTo(request));
        return request.commit();
    }

    private String read(String path) throws InterruptedException {
        return whatnot.namespace("n").get(path).map(e -> e.value().text()).orElse("-");
    }

    @Test
    void eachKindOfLineDoesWhatItSays() throws Exception {
        Result.Transacted done = transact(
                "# first",
                "",
                "when absent /a",
                "when version /a 0",
                "when modrevision /a 0",
                "  then put /a one",
                "then put --ttl 1.5 --if-absent /b \"two words\"",
                "then register /c",
                "then unique /q",
                "then unique /q \"a \\\"quoted\\\" \\\\ one\"",
                "then get /a",
                "else rm /a");
        assertThat(done.succeeded()).isTrue();
        assertThat(done.results()).hasSize(6);
        assertThat(read("/a")).isEqualTo("one");
        assertThat(whatnot.namespace("n").get("/b")).hasValueSatisfying(b -> {
            assertThat(b.value().text()).isEqualTo("two words");
            assertThat(b.ttlMillis()).isEqualTo(1_500);
        });
        assertThat(read(done.result(4, Result.Registered.class).path().toString()))
                .isEqualTo("a \"quoted\" \\ one");
        assertThat(transact("when value /a two", "then rm -r /q", "else rm /c", "else put --if-version 1 /a two")
                        .succeeded())
                .isFalse();
        assertThat(read("/a")).isEqualTo("two");
        assertThat(transact("when exists /a", "when value /a two", "then rm -r /q")
                        .succeeded())
                .isTrue();
        assertThat(read("/q")).isEqualTo("-");
        assertThat(transact("when held 1.1").succeeded()).isFalse();
    }

    @Test
    void aLineThatCanNotBeReadIsToldWithWhatIsWrong() {
        wrong("if version /a 1", "the line begins with \"if\"; write when, then or else");
        wrong("when", "the line ends too early: the kind of compare is missing");
        wrong("when size /a 1", "\"size\" can't be compared");
        wrong("when version /a", "the line ends too early: a number is missing");
        wrong("when version /a x", "\"x\" is not a number");
        wrong("when held 7", "\"7\" is not a lease");
        wrong("then move /a /b", "\"move\" is not an operation");
        wrong("then put /a", "the line ends too early: a text is missing");
        wrong("then put /a one two", "unexpected \"two\"");
        wrong("then put --ttl soon /a one", "\"soon\" is not a duration");
        wrong("then put --for 1 /a one", "--for is not an option of put");
        wrong("then put /a \"one", "the closing double quote is missing");
        wrong("then put /a \"o\\ne\"", "in double quotes, write a backslash only before");
        wrong("then get a", "a");
    }

    private static void wrong(String line, String why) {
        assertThatThrownBy(() -> TransactionLine.parse(line))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }
}
