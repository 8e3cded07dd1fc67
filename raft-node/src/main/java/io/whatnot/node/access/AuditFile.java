package io.whatnot.node.access;

import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.model.JsonTwins;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import java.util.logging.ErrorManager;
import java.util.logging.FileHandler;
import java.util.logging.Formatter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Writes audit records, one JSON object per line, to ten files of up to 64 MiB each. {@code NAME.0} is the newest. */
final class AuditFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);
    private static final JsonFactory JSON = new JsonFactory();
    private static final int FILE_BYTES_MAX = 64 << 20;
    private static final int FILES_MAX = 10;

    private final InstantSource clock;
    private final FileHandler files;

    /**
     * Opens the newest file for appending.
     *
     * @throws IOException if it can't be written
     */
    AuditFile(Path path, InstantSource clock) throws IOException {
        this.clock = clock;
        Path folder = path.toAbsolutePath().getParent();
        if (folder != null) {
            Files.createDirectories(folder);
        }
        files = new FileHandler(path.toString().replace("%", "%%") + ".%g", FILE_BYTES_MAX, FILES_MAX, true) {
            /* Called for the first file and after each rotation, before anything is written. */
            @Override
            protected synchronized void setOutputStream(OutputStream stream) {
                keepToOwnUser(Path.of(path + ".0"));
                super.setOutputStream(stream);
            }
        };
        files.setEncoding("UTF-8");
        files.setFormatter(new Lines());
        files.setErrorManager(new ErrorManager() {
            @Override
            public synchronized void error(String message, Exception failure, int code) {
                LOG.error("the audit log {} can't be written: {}", path, String.valueOf(failure));
            }
        });
    }

    private static void keepToOwnUser(Path file) {
        try {
            if (Files.getFileStore(file).supportsFileAttributeView("posix")) {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            }
        } catch (IOException e) {
            LOG.warn("the audit log {} can't be restricted to its owner: {}", file, e.toString());
        }
    }

    /** Writes the records in one batch, because each publish costs a system call. */
    void write(List<AuditRecord> records) {
        files.publish(new LogRecord(Level.INFO, records.stream().map(this::json).collect(Collectors.joining("\n"))));
    }

    private String json(AuditRecord record) {
        StringWriter line = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), line)) {
            json.writeStartObject();
            json.writeStringProperty("at", clock.instant().toString());
            writeId(json, "revision", record.revision());
            json.writeStringProperty("user", record.actor().user());
            json.writeStringProperty("role", record.actor().role());
            writeId(json, "session", record.actor().session());
            json.writeStringProperty("client", record.actor().name());
            json.writeStringProperty("action", record.action());
            json.writeStringProperty("details", record.details());
            json.writeStringProperty("outcome", record.outcome());
            if (!record.message().isEmpty()) {
                json.writeStringProperty("message", record.message());
            }
            json.writeEndObject();
        }
        return line.toString();
    }

    private static void writeId(JsonGenerator json, String key, long id) {
        json.writeNumberProperty(key, id);
        if (JsonTwins.isNeededFor(id)) {
            json.writeStringProperty(JsonTwins.keyOf(key), Long.toString(id));
        }
    }

    @Override
    public void close() {
        files.close();
    }

    private static final class Lines extends Formatter {
        @Override
        public String format(LogRecord record) {
            return record.getMessage() + "\n";
        }
    }
}
