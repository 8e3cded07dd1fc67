package io.whatnot.node.etcd.oracle;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.util.regex.Pattern;

/** One of the ways in which a client may write a request as JSON. */
record JsonStyle(
        String path,
        boolean camelCase,
        boolean enumsAsNumbers,
        boolean bareNumbers,
        boolean unknownField,
        boolean omitsEmptyBody) {
    private static final Pattern QUOTED_NUMBER =
            Pattern.compile("(?i)(\"[a-z_]*(?:revision|rev|version|lease|limit|id|ttl)\":)\"(-?[0-9]+)\"");

    static JsonStyle draw(Dice dice, Method method) {
        String path = (dice.oneIn(8) ? "/v3beta/" : "/v3/") + dice.pick(method.routes());
        // A missing body is an empty message, but for a stream it is no message.
        return new JsonStyle(
                path, dice.oneIn(3), dice.oneIn(3), dice.oneIn(3), dice.oneIn(10), !method.streams() && dice.oneIn(4));
    }

    String write(Message message) {
        JsonFormat.Printer printer = JsonFormat.printer().omittingInsignificantWhitespace();
        printer = camelCase ? printer : printer.preservingProtoFieldNames();
        printer = enumsAsNumbers ? printer.printingEnumsAsInts() : printer;
        String text;
        try {
            text = printer.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e);
        }
        if (text.equals("{}")) {
            return omitsEmptyBody ? "" : text;
        }
        text = bareNumbers ? QUOTED_NUMBER.matcher(text).replaceAll("$1$2") : text;
        return unknownField ? "{\"unknown\":[1,{\"a\":null}]," + text.substring(1) : text;
    }
}
