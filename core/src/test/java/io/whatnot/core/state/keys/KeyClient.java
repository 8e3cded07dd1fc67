package io.whatnot.core.state.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyOperation.Bounds;
import io.whatnot.core.model.KeyOperation.Branch;
import io.whatnot.core.model.KeyOperation.Content;
import io.whatnot.core.model.KeyOperation.Delete;
import io.whatnot.core.model.KeyOperation.Get;
import io.whatnot.core.model.KeyOperation.Order;
import io.whatnot.core.model.KeyOperation.Put;
import io.whatnot.core.model.KeyQuery;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.queries.KeyQueries;
import java.util.List;
import java.util.Objects;

/** Sends key commands and key queries to a machine, for a user, in the namespace that its other clients use. */
record KeyClient(Machine machine, String user) {
    static final String NAMESPACE = "n";

    static Put putting(String key, String text) {
        return Put.of(Key.of(key), Value.of(text), 0);
    }

    static KeyRange one(String key) {
        return KeyRange.of(Key.of(key));
    }

    static KeyRange prefix(String prefix) {
        return KeyRange.withPrefix(Key.of(prefix));
    }

    static Get at(long revision, KeyRange range) {
        return new Get(range, revision, 0, Order.BY_KEY, Content.ALL, Bounds.NONE);
    }

    static Branch all(KeyOperation... operations) {
        return new Branch(List.of(), List.of(operations), List.of());
    }

    static Branch when(KeyComparison condition, KeyOperation then, KeyOperation otherwise) {
        return new Branch(List.of(condition), List.of(then), List.of(otherwise));
    }

    static Request request(KeyCommand command) {
        return new Request(0, 0, 0, List.of(), "", command);
    }

    /** The result of a request that was not refused. It may be a problem. */
    static KeyResult keyed(Result result) {
        assertThat(result).isInstanceOf(Result.Keyed.class);
        return ((Result.Keyed) result).result();
    }

    static void ok(Result result) {
        assertThat(keyed(result)).isNotInstanceOf(KeyResult.Problem.class);
    }

    /** The keys and values that a read has found, as {@code key=value}. */
    static List<String> found(KeyResult result) {
        assertThat(result).isInstanceOf(KeyResult.Found.class);
        return ((KeyResult.Found) result)
                .records().stream()
                        .map(record -> record.key() + "=" + record.value().text())
                        .toList();
    }

    Result create() {
        return send(new KeyCommand.Create(NAMESPACE));
    }

    Result write(KeyOperation operation) {
        return send(new KeyCommand.Write(NAMESPACE, user, operation));
    }

    Result put(String key, String text) {
        return write(putting(key, text));
    }

    Result putUnder(long lease, String key) {
        return write(Put.of(Key.of(key), Value.of("leased"), lease));
    }

    Result delete(KeyRange range) {
        return write(new Delete(range, false));
    }

    Result grant(long lease, long ttlSeconds) {
        return send(new KeyCommand.Grant(NAMESPACE, user, lease, ttlSeconds));
    }

    /** Begins a key lease whose id the cluster chooses. */
    long lease(long ttlSeconds) {
        return ((KeyResult.Alive) keyed(grant(0, ttlSeconds))).lease();
    }

    Result keepAlive(long lease) {
        return send(new KeyCommand.KeepAlive(NAMESPACE, user, lease));
    }

    Result revoke(long lease) {
        return send(new KeyCommand.Revoke(NAMESPACE, user, lease));
    }

    Result compact(long revision) {
        return send(new KeyCommand.Compact(NAMESPACE, user, revision));
    }

    Result read(KeyOperation operation) {
        return ask(new KeyQuery.Read(operation));
    }

    Result ask(KeyQuery query) {
        return KeyQueries.answer(machine.state(), NAMESPACE, query, user, machine.now());
    }

    /** All keys, as {@code key=value}. */
    List<String> keys() {
        return found(keyed(read(Get.of(KeyRange.ALL))));
    }

    KeySpace space() {
        return Objects.requireNonNull(machine.state().keys().space(NAMESPACE));
    }

    private Result send(KeyCommand command) {
        return machine.send(request(command));
    }
}
