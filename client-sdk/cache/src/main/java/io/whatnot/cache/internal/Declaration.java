package io.whatnot.cache.internal;

import io.whatnot.core.model.Value;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * What one instance tells the others of its caches. An instance reports changes only for the caches that it has itself, so two versions of
 * an application can disagree. The protocol of coherent caches has the format, on which all releases must agree.
 *
 * @param application empty if it is not known
 * @param tables those that it maps. An instance of the same application may write any other too
 * @param caches by their names, the tables whose changes it reports for each
 */
public record Declaration(String application, Set<String> tables, Map<String, Set<String>> caches) {
    /** In place of a table: the application's code evicts, whatever the tables are. */
    public static final String EVICTS = "*";

    private static final int BYTES_MAX = 4 << 20;

    /** The caches of this instance whose data the other may change without reporting it. */
    Set<String> unreportedBy(Declaration other) {
        boolean isSameApplication = !application.isEmpty() && application.equals(other.application);
        Set<String> unreported = new TreeSet<>();
        caches.forEach((cache, sources) -> {
            Set<String> reported = other.caches.get(cache);
            boolean lacksTable = sources.stream()
                    .anyMatch(table -> (isSameApplication || other.tables.contains(table)) && !has(reported, table));
            if (lacksTable || (isSameApplication && reported == null)) {
                unreported.add(cache);
            }
        });
        return unreported;
    }

    /** A list of tables can take the place of evictions by the code, and the other way round. */
    private static boolean has(@Nullable Set<String> reported, String table) {
        return reported != null
                && (reported.contains(table)
                        || reported.contains(EVICTS)
                        || (table.equals(EVICTS) && !reported.isEmpty()));
    }

    Value encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(bytes)))) {
            out.writeUTF(application);
            write(tables, out);
            out.writeInt(caches.size());
            for (Map.Entry<String, Set<String>> cache : caches.entrySet()) {
                out.writeUTF(cache.getKey());
                write(cache.getValue(), out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Value.of(bytes.toByteArray(), "application/gzip");
    }

    private static void write(Set<String> names, DataOutputStream out) throws IOException {
        out.writeInt(names.size());
        for (String name : names) {
            out.writeUTF(name);
        }
    }

    /** Ignores what a later release may append. */
    static Declaration decode(Value value) throws IOException {
        try (GZIPInputStream packed = new GZIPInputStream(new ByteArrayInputStream(value.bytes()))) {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(packed.readNBytes(BYTES_MAX)));
            String application = in.readUTF();
            Set<String> tables = readNames(in);
            Map<String, Set<String>> caches = new HashMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                caches.put(in.readUTF(), readNames(in));
            }
            return new Declaration(application, tables, caches);
        }
    }

    private static Set<String> readNames(DataInputStream in) throws IOException {
        Set<String> names = new HashSet<>();
        for (int left = in.readInt(); left > 0; left--) {
            names.add(in.readUTF());
        }
        return names;
    }
}
