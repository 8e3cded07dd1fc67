package io.whatnot.core.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextReadersTest {
    @Test
    void byteOrderMarksAndLineEndsMakeNoDifference() throws IOException {
        for (String text : List.of("a \n\nKöln\n", "\uFEFFa \r\n\r\nKöln\r\n", "a \r\r\uFEFFKöln")) {
            assertThat(Inputs.text(stream(text, UTF_8), "f", 100)).isEqualTo("a \n\nKöln\n");
        }
        assertThat(Inputs.text(stream("", UTF_8), "f", 100)).isEmpty();
    }

    @Test
    void aLineMayArriveInPieces() throws IOException {
        String longLine = "é😀".repeat(5_000);
        InputStream in = new SequenceInputStream(stream(longLine + "\r", UTF_8), stream("\n \t\nlast", UTF_8));
        LineReader lines = new LineReader(in, "f", 30_000);
        assertThat(lines.nextNonBlank()).isEqualTo(longLine);
        assertThat(lines.nextNonBlank()).isEqualTo("last");
        assertThat(lines.number()).isEqualTo(3);
        assertThat(lines.next()).isNull();
        assertThat(lines.next()).isNull();
    }

    @Test
    void otherEncodingsAreRefusedWithTheLineAndTheRemedy() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Inputs.text(stream("a\r\nKöln", ISO_8859_1), "f", 100))
                .withMessageStartingWith("f, line 2: the text is not UTF-8. Save it as UTF-8");
        for (String encoding : List.of("UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Inputs.text(stream("a=b\n", Charset.forName(encoding)), "f", 100))
                    .withMessageStartingWith("f, line 1: the text is not UTF-8. Save it as UTF-8");
        }
    }

    @Test
    void aRefusedLineIsCounted() throws IOException {
        LineReader lines = new LineReader(stream("a b\0\nKöln", ISO_8859_1), 100);
        assertThat(lines.next()).isEqualTo("a b\0");
        assertThatIllegalArgumentException().isThrownBy(lines::next);
        assertThat(lines.number()).isEqualTo(2);
    }

    @Test
    void endlessInputIsRefusedAtTheLimit() throws IOException {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return 'x';
            }

            @Override
            public int read(byte[] bytes, int offset, int length) {
                return length;
            }
        };
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Inputs.text(endless, "f", 2048))
                .withMessageStartingWith("f is larger than the limit of 2 KiB");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new LineReader(endless, "f", 1 << 20).next())
                .withMessageStartingWith("f, line 1: the line is longer than the limit of 1 MiB");
        assertThat(Inputs.bytes(stream("abc", UTF_8), "f", 3)).hasSize(3);
        assertThat(new LineReader(stream("abc\r\n", UTF_8), "f", 3).next()).isEqualTo("abc");
    }

    @Test
    void aFileThatCannotBeOpenedIsNamedWithTheCause(@TempDir Path folder) {
        assertThatIOException()
                .isThrownBy(() -> Inputs.text(folder.resolve("x"), 100))
                .withMessage(folder.resolve("x") + ": no such file");
        assertThatIOException()
                .isThrownBy(() -> Inputs.text(folder, 100))
                .withMessage(folder + ": this is a folder; name a file");
    }

    @Test
    void aSecretIsTheFirstLineWithoutWhatEditorsAdd(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("password");
        for (String text : List.of("a b", "a b \n", "\uFEFFa b\r\n", "\uFEFF\n\n a b\t\nsecond\n")) {
            assertThat(Secrets.read(Files.writeString(file, text))).isEqualTo("a b");
        }
        Files.writeString(file, "\uFEFFa b \r\n");
        assertThat(Secrets.spellings(Secrets.readAsWritten(file))).containsExactly("\uFEFFa b ", "\uFEFFa b", "a b");
        assertThat(Secrets.spellings("a b")).containsExactly("a b");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Secrets.read(Files.writeString(file, " \n")))
                .withMessageContaining("is empty");
    }

    private static InputStream stream(String text, Charset encoding) {
        return new ByteArrayInputStream(text.getBytes(encoding));
    }
}
