package io.whatnot.client.internal.backup;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Exports a namespace page by page. All pages are read at the revision of the first page. Keys without a path are read
 * afterwards, so they may be newer.
 */
public final class Export {
    private final Source source;
    private final String namespace;
    private final boolean exists;
    private final boolean holdsKeys;
    private long leasedKeys;

    /** @param listed the namespace as the cluster lists it; null if it does not */
    Export(Source source, String namespace, Result.@Nullable NamespaceView listed) {
        this.source = source;
        this.namespace = namespace;
        this.exists = listed != null;
        this.holdsKeys = listed != null && listed.holdsKeys();
    }

    public static Export of(Source source, String namespace) throws InterruptedException {
        Result.NamespaceView listed = source.read(new Query.Namespaces(), Result.Namespaces.class).namespaces().stream()
                .filter(each -> each.name().equals(namespace))
                .findFirst()
                .orElse(null);
        return new Export(source, namespace, listed);
    }

    /** Fails if the namespace does not exist. Reads treat it as empty, which would hide a mistyped name. */
    public void requireNamespace() {
        if (!exists) {
            throw new WhatnotException(
                    ErrorCode.NO_SUCH_NAMESPACE,
                    Outcome.NOT_APPLIED,
                    "there is no namespace " + namespace + " that you may read; \"whatnot namespaces\" lists them");
        }
    }

    public long writeTo(OutputStream out) throws IOException, InterruptedException {
        Writer lines = new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8));
        Result.Page page;
        Optional<ElementView> root;
        do {
            // A listing excludes the root, so read it separately. Retry if the root changed after the page's revision.
            page = page(AbsolutePath.ROOT, 0);
            root = source.read(new Query.Get(namespace, AbsolutePath.ROOT), Result.Found.class)
                    .element();
        } while (root.isPresent() && root.get().modRevision().compareTo(page.revision()) > 0);
        long count = 0;
        if (root.isPresent() && !root.get().value().equals(Value.NONE)) {
            count += write(root.get(), lines);
        }
        while (true) {
            for (ElementView element : page.elements()) {
                count += write(element, lines);
            }
            if (!page.more()) {
                count += holdsKeys ? writeKeysWithoutPath(lines) : 0;
                lines.flush();
                return count;
            }
            page = page(page.elements().getLast().path(), page.view());
        }
    }

    /** How many keys {@link #writeTo} has left out because they have a lease. */
    long leasedKeys() {
        return leasedKeys;
    }

    private Result.Page page(AbsolutePath after, long view) throws InterruptedException {
        return source.read(
                new Query.List(namespace, AbsolutePath.ROOT, true, true, after, Query.PAGE_MAX, view),
                Result.Page.class);
    }

    private long writeKeysWithoutPath(Writer lines) throws IOException, InterruptedException {
        long count = 0;
        Key after = Key.EMPTY;
        KeyResult.Found page;
        do {
            page = (KeyResult.Found) source.read(new Query.KeysWithoutPath(namespace, after), Result.Keyed.class)
                    .result();
            for (KeyRecord record : page.records()) {
                if (record.lease() == 0) {
                    count += write(ElementJson.ofKey(record.key(), record.value()), lines);
                } else {
                    leasedKeys++;
                }
                after = record.key();
            }
        } while (page.more());
        return count;
    }

    /** A key with a lease is left out like an ephemeral element: nothing would ever delete its copy. */
    private int write(ElementView element, Writer lines) throws IOException {
        if (holdsKeys && element.ttlMillis() != 0) {
            leasedKeys++;
            return 0;
        }
        if (element.ephemeralSession() != 0) {
            return 0;
        }
        return write(new ElementJson(element.path(), element.value(), element.ttlMillis(), null), lines);
    }

    private static int write(ElementJson element, Writer lines) throws IOException {
        lines.write(element.toJson());
        lines.write('\n');
        return 1;
    }
}
