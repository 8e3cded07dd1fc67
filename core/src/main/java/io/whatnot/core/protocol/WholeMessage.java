package io.whatnot.core.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;

/** Parses messages without copying their bytes fields, which share memory with the input. */
final class WholeMessage {
    private WholeMessage() {}

    /** Parses the whole input as one message. */
    static <M> M parse(Parser<M> parser, ByteString bytes) throws InvalidProtocolBufferException {
        CodedInputStream input = bytes.newCodedInput();
        input.enableAliasing(true);
        M message = parser.parseFrom(input);
        input.checkLastTagWas(0);
        return message;
    }
}
