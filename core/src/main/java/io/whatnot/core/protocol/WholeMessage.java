package io.whatnot.core.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;

/** Parses messages without a copy of the bytes in them: those are parts of the bytes that were parsed. */
final class WholeMessage {
    private WholeMessage() {}

    /** The message that all the bytes are. */
    static <M> M parse(Parser<M> parser, ByteString bytes) throws InvalidProtocolBufferException {
        CodedInputStream input = bytes.newCodedInput();
        input.enableAliasing(true);
        M message = parser.parseFrom(input);
        input.checkLastTagWas(0);
        return message;
    }
}
