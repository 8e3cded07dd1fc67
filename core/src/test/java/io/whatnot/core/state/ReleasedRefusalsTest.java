package io.whatnot.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.whatnot.core.protocol.EntryCodec;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.image.ImageReader;
import io.whatnot.core.state.image.ImageWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Below feature level 12, stored refusals are state, with their texts. So this version must word them as the release
 * 0aa40749 does, or the two can't share a cluster. To improve such a text, keep the old one below that level.
 *
 * <p>The code of that release computed the file; never change it. Each line has four columns, separated by tabs: the text
 * of a refusal, an image in Base64, an entry in Base64 that stores this refusal, and the SHA-256 of the next image.
 */
class ReleasedRefusalsTest {
    private static final Path FILE = Path.of("src/test/resources/compatibility/refusals.tsv");

    @Test
    void storedRefusalsGiveTheDigestsOfTheRelease() throws IOException {
        List<String[]> cases = Files.readAllLines(FILE).stream()
                .map(line -> line.split("\t", -1))
                .toList();

        assertThat(cases).hasSizeGreaterThan(50);
        assertThat(cases)
                .map(columns -> digestAfter(columns[1], columns[2]).equals(columns[3]) ? "" : columns[0])
                .filteredOn(text -> !text.isEmpty())
                .as("refusals of the release after which this version has another state")
                .isEmpty();
    }

    private static String digestAfter(String image, String entry) throws IOException, NoSuchAlgorithmException {
        Base64.Decoder base64 = Base64.getDecoder();
        NamespaceStateMachine machine = new NamespaceStateMachine();
        machine.restore(ImageReader.read(new ByteArrayInputStream(base64.decode(image))));
        machine.apply(EntryCodec.decode(ByteString.copyFrom(base64.decode(entry))));
        ByteArrayOutputStream after = new ByteArrayOutputStream();
        ImageWriter.write(machine.state(), after);
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(after.toByteArray()));
    }
}
