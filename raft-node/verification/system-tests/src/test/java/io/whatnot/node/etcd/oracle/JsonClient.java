package io.whatnot.node.etcd.oracle;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.netty.channel.EventLoopGroup;
import java.net.URI;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls one server with JSON. A reply counts only if it has exactly the form in which {@link #FORM} writes it, with
 * the same names, types and omissions. That holds for both servers, so equal messages are equal JSON.
 */
final class JsonClient {
    private static final JsonFormat.Printer FORM =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private final URI server;
    private final EventLoopGroup loop;
    private final Queue<HttpConnection> idle = new ConcurrentLinkedQueue<>();

    JsonClient(URI server, EventLoopGroup loop) {
        this.server = server;
        this.loop = loop;
    }

    CompletableFuture<Answer> call(Request request) {
        HttpConnection reused = idle.poll();
        while (reused != null && !reused.isOpen()) {
            reused = idle.poll();
        }
        HttpConnection connection = reused != null ? reused : new HttpConnection(server, loop);
        return post(connection, request, null).handle((response, failure) -> {
            if (failure != null) {
                return new Answer.Broken(failure.toString());
            }
            idle.add(connection);
            return read(request.method(), response.status(), response.body());
        });
    }

    /** Passes on each line of the response, until the returned action is run. */
    Runnable open(Request request, Consumer<Answer> answers) {
        HttpConnection connection = new HttpConnection(server, loop);
        post(connection, request, line -> answers.accept(read(request.method(), line.status(), line.body())))
                .whenComplete((rest, failure) ->
                        answers.accept(new Answer.Broken("the end: " + (failure == null ? rest : failure))));
        return connection::close;
    }

    private static CompletableFuture<HttpConnection.Response> post(
            HttpConnection connection, Request request, @Nullable Consumer<HttpConnection.Response> lines) {
        JsonStyle style = Objects.requireNonNull(request.json());
        return connection.post(style.path(), style.write(request.message()), lines);
    }

    static Answer read(Method method, int status, String body) {
        try {
            JsonElement json = JsonParser.parseString(body);
            JsonElement message = method.streams() ? json.getAsJsonObject().get("result") : json;
            if (status != 200 || message == null) {
                return new Answer.Refusal("HTTP " + status, AllowedDifferences.comparableError(json.getAsJsonObject()));
            }
            Message.Builder reply = method.reply().newBuilderForType();
            JsonFormat.parser().merge(method.streams() ? message.toString() : body, reply);
            String form = FORM.print(reply);
            return JsonParser.parseString(form).equals(message)
                    ? new Answer.Reply(reply.build())
                    : new Answer.Broken(Messages.shorten(body) + " instead of " + Messages.shorten(form));
        } catch (InvalidProtocolBufferException | JsonParseException | IllegalStateException e) {
            return new Answer.Broken("HTTP " + status + " " + Messages.shorten(body) + ": " + e.getMessage());
        }
    }
}
