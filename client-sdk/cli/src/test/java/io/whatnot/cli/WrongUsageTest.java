package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What somebody reads who has mistyped something. */
final class WrongUsageTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "pt /a b               | \"pt\" is not a command. Did you mean put?",
                "-n shop pt /a b       | \"pt\" is not a command. Did you mean put?",
                "statsu                | \"statsu\" is not a command. Did you mean status?",
                "no-such-command       | \"no-such-command\" is not a command",
                "pool creat /a 3       | \"creat\" is not a command of whatnot pool. Did you mean create?",
                "put --tl 3 /a b       | \"--tl\" is not an option of whatnot put. Did you mean --ttl?",
                "get --nmespace=x /a   | \"--nmespace\" is not an option of whatnot get. Did you mean --namespace?",
                "--nmespace x get /a   | \"--nmespace\" is not an option of whatnot. Did you mean --namespace?",
                "get --lnog            | \"--lnog\" is not an option of whatnot get. Did you mean --long?",
                "ls -z /               | \"-z\" is not an option of whatnot ls",
                "put /a two words      | \"words\" is one argument too many for whatnot put",
                "get                   | Missing required parameter: 'PATH'",
            })
    void theWrongWordIsNamedWithWhatWasProbablyMeant(String arguments, String message) {
        StringWriter err = new StringWriter();
        PrintWriter printer = new PrintWriter(err, true);

        assertThat(Whatnot.run(printer, printer, List.of(arguments.split(" +"))))
                .isEqualTo(Whatnot.WRONG_USAGE);

        assertThat(err.toString().lines()).hasSize(2).first().isEqualTo(message);
        assertThat(err.toString().lines()).last().asString().matches("See: whatnot.* --help");
    }
}
