package io.whatnot.core.engine.watch;

import static com.google.protobuf.CodedOutputStream.computeStringSizeNoTag;
import static com.google.protobuf.CodedOutputStream.computeUInt32SizeNoTag;
import static com.google.protobuf.CodedOutputStream.computeUInt64SizeNoTag;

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
import org.jspecify.annotations.Nullable;

/**
 * The format of an event in the {@link EventHistory}: its fields one after the other, without namespace and revision.
 * Every node stores every event, and most are never read. So this format needs no protocol message, which would cost
 * more to build than to write. The bytes never leave the process.
 */
@SuppressWarnings("EnumOrdinal") // the same process writes and reads
final class StoredEvent {
    private static final Change[] CHANGES = Change.values();
    private static final Cause[] CAUSES = Cause.values();
    private static final Scope[] SCOPES = Scope.values();
    private static final Mode[] MODES = Mode.values();

    private StoredEvent() {}

    /** The number of bytes that {@link #write} writes. */
    static int size(WatchEvent event) {
        Actor actor = event.actor();
        return computeUInt32SizeNoTag(event.index())
                + size(event.path())
                + 2 // change and cause
                + computeStringSizeNoTag(actor.name())
                + computeUInt64SizeNoTag(actor.session())
                + computeStringSizeNoTag(actor.user())
                + computeStringSizeNoTag(actor.role())
                + computeUInt64SizeNoTag(event.timeMillis())
                + size(event.value())
                + size(event.previous())
                + computeUInt64SizeNoTag(event.version())
                + computeUInt64SizeNoTag(tokenOf(event))
                + size(event.target(), event.path())
                + computeStringSizeNoTag(event.note());
    }

    static void write(WatchEvent event, CodedOutputStream out) throws IOException {
        Actor actor = event.actor();
        out.writeUInt32NoTag(event.index());
        write(event.path(), out);
        out.writeRawByte(event.change().ordinal());
        out.writeRawByte(event.cause().ordinal());
        out.writeStringNoTag(actor.name());
        out.writeUInt64NoTag(actor.session());
        out.writeStringNoTag(actor.user());
        out.writeStringNoTag(actor.role());
        out.writeUInt64NoTag(event.timeMillis());
        write(event.value(), out);
        write(event.previous(), out);
        out.writeUInt64NoTag(event.version());
        out.writeUInt64NoTag(tokenOf(event));
        write(event.target(), event.path(), out);
        out.writeStringNoTag(event.note());
    }

    static WatchEvent read(String namespace, Revision revision, CodedInputStream in) throws IOException {
        int index = in.readUInt32();
        AbsolutePath path = AbsolutePath.parse(in.readString());
        return new WatchEvent(
                namespace,
                revision,
                index,
                path,
                CHANGES[in.readRawByte()],
                CAUSES[in.readRawByte()],
                new Actor(in.readString(), in.readUInt64(), in.readString(), in.readString()),
                in.readUInt64(),
                readValue(in),
                readValue(in),
                in.readUInt64(),
                readToken(in),
                readTarget(path, in),
                in.readString());
    }

    // ---- a path; the empty text stands for null

    private static int size(@Nullable AbsolutePath path) {
        return path == null ? 1 : computeStringSizeNoTag(path.toString());
    }

    private static void write(@Nullable AbsolutePath path, CodedOutputStream out) throws IOException {
        out.writeStringNoTag(path == null ? "" : path.toString());
    }

    private static @Nullable AbsolutePath readPath(CodedInputStream in) throws IOException {
        String text = in.readString();
        return text.isEmpty() ? null : AbsolutePath.parse(text);
    }

    // ---- a token; 0 stands for null

    private static long tokenOf(WatchEvent event) {
        return event.token() == null ? 0 : event.token().value();
    }

    private static @Nullable Token readToken(CodedInputStream in) throws IOException {
        long token = in.readUInt64();
        return token == 0 ? null : new Token(token);
    }

    // ---- a value; the first byte says whether there is one

    private static int size(@Nullable Value value) {
        return value == null
                ? 1
                : 1 + computeUInt32SizeNoTag(value.size()) + value.size() + computeStringSizeNoTag(value.contentType());
    }

    private static void write(@Nullable Value value, CodedOutputStream out) throws IOException {
        out.writeBoolNoTag(value != null);
        if (value != null) {
            out.writeUInt32NoTag(value.size());
            out.write(value.buffer());
            out.writeStringNoTag(value.contentType());
        }
    }

    private static @Nullable Value readValue(CodedInputStream in) throws IOException {
        return in.readBool() ? Value.of(in.readByteBuffer(), in.readString()) : null;
    }

    // ---- a target; the first byte says whether there is one. Its path is left out if the event has the same.

    private static int size(@Nullable Target target, AbsolutePath known) {
        return target == null
                ? 1
                : 3 + size(ownPath(target, known)) + computeUInt64SizeNoTag(target.slots()) + size(target.pool());
    }

    private static void write(@Nullable Target target, AbsolutePath known, CodedOutputStream out) throws IOException {
        out.writeBoolNoTag(target != null);
        if (target != null) {
            write(ownPath(target, known), out);
            out.writeRawByte(target.scope().ordinal());
            out.writeRawByte(target.mode().ordinal());
            out.writeUInt64NoTag(target.slots());
            write(target.pool(), out);
        }
    }

    private static @Nullable Target readTarget(AbsolutePath known, CodedInputStream in) throws IOException {
        if (!in.readBool()) {
            return null;
        }
        AbsolutePath own = readPath(in);
        return new Target(
                own == null ? known : own,
                SCOPES[in.readRawByte()],
                MODES[in.readRawByte()],
                in.readUInt64(),
                readPath(in));
    }

    private static @Nullable AbsolutePath ownPath(Target target, AbsolutePath known) {
        return target.path().equals(known) ? null : target.path();
    }
}
