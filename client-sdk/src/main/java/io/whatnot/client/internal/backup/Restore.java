package io.whatnot.client.internal.backup;

import io.whatnot.client.Admin.Restored;
import io.whatnot.client.Consistency;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.core.input.Inputs;
import io.whatnot.core.input.LineReader;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.PruneCommand;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Restores a {@link Backup}. Each line is a command. The whole file is validated before the first command is sent. */
public final class Restore {
    private static final int IN_FLIGHT_MAX = 64;
    /** The maximum number of skipped lines that the report lists individually. */
    private static final int NAMED_MAX = 20;
    /** A new cluster reaches its feature level only when all its nodes are running. */
    private static final Duration LEVEL_WAIT = Duration.ofSeconds(30);

    private static final long LEVEL_PAUSE_MILLIS = 200;

    /** The settings that limit how much data can be restored. */
    private static final Set<String> LIMITS = Set.of("namespacesMax", "elementsMax", "valueBytesMax", "stateBytesMax");
    /** Errors that skip one line without stopping the restore. */
    private static final Set<ErrorCode> LEAVES_OUT_ONE =
            Set.of(ErrorCode.LOCKED, ErrorCode.POOL_EXISTS, ErrorCode.HAS_CHILDREN);

    private final NamespaceManager whatnot;
    private final Requests requests;
    private final InstantSource wallClock;
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private final Map<String, Long> counts = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>();
    private final Set<String> withPassword = new TreeSet<>();
    /** Namespaces whose root has no value, and so no line, in the backup. Maps to the namespace's line number. */
    private final Map<String, Long> emptyRoots = new LinkedHashMap<>();
    /** Settings by line number. They are restored last, because the data may exceed limits that were lowered. */
    private final Map<Long, Command> settings = new LinkedHashMap<>();
    /** The original values of the limits that this restore has raised. */
    private final Map<String, Long> raised = new LinkedHashMap<>();

    private boolean accessControl;
    private boolean hasRoles;
    private long leftOut;
    private int levelNeeded;
    /** The cluster's feature level. */
    private int level;

    private record Sent(long line, String kind, Command command, CompletableFuture<Result> result) {}

    /** Receives each line between the header and the end line. */
    private interface Receiver {
        void take(long number, BackupLine line, @Nullable Command command) throws InterruptedException;
    }

    /** @param requests the requests of a client that may administer the cluster */
    public Restore(NamespaceManager whatnot, Requests requests, InstantSource wallClock) {
        this.whatnot = whatnot;
        this.requests = requests;
        this.wallClock = wallClock;
    }

    /** Restores a file, and reports the number of each line that it sends. */
    public Restored from(Path file, LongConsumer progress) throws IOException, InterruptedException {
        Origin origin = read(file, (number, line, command) -> {
            if (command != null && !isUsual(command)) {
                levelNeeded = Math.max(levelNeeded, command.minLevel());
            }
            if (command instanceof NamespaceCommand.Create create) {
                emptyRoots.put(create.namespace(), number);
            } else if (command instanceof ElementCommand.Put put && put.path().isRoot()) {
                emptyRoots.remove(put.namespace());
            }
        });
        awaitLevel();
        accessControl = whatnot.access().whoAmI().accessControl();
        Optional<String> tokens = new GrowingTokens(whatnot, requests, wallClock).exceed(origin);
        try {
            read(file, (number, line, command) -> {
                send(number, line, command);
                progress.accept(number);
            });
            awaitAll();
            emptyRoots();
        } catch (IOException | InterruptedException | RuntimeException e) {
            try {
                lowerLimits();
            } catch (WhatnotException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
        lowerLimits();
        for (Map.Entry<Long, Command> setting : settings.entrySet()) {
            send(setting.getKey(), "setting", setting.getValue());
        }
        awaitAll();
        if (leftOut > NAMED_MAX) {
            notes.add("and " + (leftOut - NAMED_MAX) + " other lines were left out");
        }
        noteAccess();
        tokens.ifPresent(notes::add);
        return new Restored(counts, notes, leftOut == 0);
    }

    /** Whether the command only sets a default, which also applies in a cluster too old to support the command. */
    private static boolean isUsual(Command command) {
        return command instanceof AdminCommand.SwitchDeadlockBreak deadlocks && deadlocks.on();
    }

    /** Reads all lines and checks them. Returns what the header says. */
    private static Origin read(Path file, Receiver receiver) throws IOException, InterruptedException {
        try (InputStream in = Inputs.open(file)) {
            LineReader lines = new LineReader(in, LineReader.VALUE_LINE_BYTES_MAX);
            String first = lines.nextNonBlank();
            Origin origin;
            try {
                origin = checkHeader(first);
            } catch (IllegalArgumentException e) {
                throw wrong(Math.max(1, lines.number()), e);
            }
            String namespace = "";
            for (long before = 1; ; before++) {
                String text = lines.nextNonBlank();
                if (text == null) {
                    throw wrong(lines.number() + 1, "the backup ends here, without its last line; it was cut off");
                }
                try {
                    BackupLine line = BackupLine.parse(text);
                    if (line.kind().equals("end")) {
                        checkEnd(line, before);
                        break;
                    }
                    Command command = command(line, text, namespace);
                    if (command instanceof NamespaceCommand create) {
                        namespace = create.namespace();
                    }
                    receiver.take(lines.number(), line, command);
                } catch (IllegalArgumentException e) {
                    throw wrong(lines.number(), e);
                }
            }
            if (lines.nextNonBlank() != null) {
                throw wrong(lines.number(), "there is more text after the end of the backup");
            }
            return origin;
        }
    }

    private static IllegalArgumentException wrong(long line, String why) {
        return new IllegalArgumentException("line " + line + ": " + why);
    }

    private static IllegalArgumentException wrong(long line, IllegalArgumentException cause) {
        return new IllegalArgumentException("line " + line + ": " + cause.getMessage(), cause);
    }

    /** Empty lines don't count. */
    private static void checkEnd(BackupLine end, long linesBefore) {
        if (end.number("end") != linesBefore) {
            throw new IllegalArgumentException("the backup had " + end.number("end")
                    + " lines before this one, and now has " + linesBefore + "; lines were lost or added");
        }
    }

    private static Origin checkHeader(@Nullable String first) {
        BackupLine header = first != null && first.contains("\"backup\"") ? BackupLine.parse(first) : null;
        if (header == null
                || !header.kind().equals("backup")
                || !header.text("backup").equals("whatnot")) {
            throw new IllegalArgumentException(
                    "this is not a backup of Whatnot, as \"whatnot backup\" writes it; files of"
                            + " \"whatnot export\" are read by \"whatnot import\"");
        }
        if (header.number("version") != Backup.VERSION) {
            throw new IllegalArgumentException("the backup has format " + header.number("version")
                    + ", and this version of Whatnot reads format " + Backup.VERSION
                    + "; restore it with the version that wrote it");
        }
        return Origin.of(header);
    }

    /** Returns the command for a line, or null if the line is only informational. */
    private static @Nullable Command command(BackupLine line, String text, String namespace) {
        return switch (line.kind()) {
            case "setting" ->
                new AdminCommand.ChangeSettings(
                        List.of(new AdminCommand.Setting(line.text("setting"), line.number("value"))));
            case "role" ->
                new AccessCommand.AddPermission(
                        line.text("role"),
                        new Permission(
                                line.truth("allows"),
                                Arrays.stream(line.text("rights").split(","))
                                        .map(Restore::right)
                                        .collect(Collectors.toSet()),
                                line.text("namespaces"),
                                path(line, "path"),
                                line.has("startsWith") && line.truth("startsWith")));
            case "user" -> {
                line.truth("hasPassword");
                yield null;
            }
            case "grant" -> new AccessCommand.GrantRole(line.text("user"), line.text("grant"));
            case "namespace" -> new NamespaceCommand.Create(line.text("namespace"));
            case "keyNamespace" -> new NamespaceCommand.CreateForKeys(line.text("keyNamespace"));
            case "deadlockBreak" -> new AdminCommand.SwitchDeadlockBreak(namespace, line.truth("deadlockBreak"));
            case "pool" ->
                new PoolCommand.Create(
                        namespace, path(line, "pool"), line.number("size"), line.truth("prefix"), false, 0);
            case "prune" ->
                new PruneCommand.SetPolicy(
                        namespace, path(line, "prune"), line.number("idleAfter"), line.truth("retainValues"), 0);
            case "path", "key" -> element(ElementJson.parse(text), namespace);
            default -> throw new IllegalArgumentException("a backup has no \"" + line.kind() + "\"");
        };
    }

    private static Right right(String name) {
        return Arrays.stream(Right.values())
                .filter(right -> right.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("\"" + name + "\" is not a right"));
    }

    private static AbsolutePath path(BackupLine line, String name) {
        return AbsolutePath.parse(line.text(name));
    }

    private static Command element(ElementJson element, String namespace) {
        Key key = element.key();
        return key == null
                ? put(namespace, element.path(), element.value(), element.ttlMillis())
                : new ElementCommand.PutKey(namespace, key, element.value());
    }

    private static ElementCommand.Put put(String namespace, AbsolutePath path, Value value, long ttlMillis) {
        return new ElementCommand.Put(namespace, path, value, ttlMillis, false, ElementCommand.Condition.NONE, 0);
    }

    private void awaitLevel() throws InterruptedException {
        long giveUp = requests.context().nanoTime() + LEVEL_WAIT.toNanos();
        while (true) {
            level = whatnot.nodes().stream().mapToInt(NodeStatus::level).max().orElse(0);
            if (level >= levelNeeded) {
                return;
            }
            if (requests.context().nanoTime() - giveUp > 0) {
                throw new WhatnotException(
                        ErrorCode.UNSUPPORTED,
                        Outcome.NOT_APPLIED,
                        "the backup needs feature level " + levelNeeded + ", and this cluster is at " + level
                                + ": start all of its nodes, run \"whatnot admin level " + levelNeeded
                                + "\", and restore again");
            }
            CompletableFuture<Void> pause = new CompletableFuture<>();
            requests.context().scheduler().schedule(LEVEL_PAUSE_MILLIS, () -> pause.complete(null));
            Errors.await(pause);
        }
    }

    // ---- sending

    /** Finishes one kind of line before sending the next kind, because later lines may depend on earlier ones. */
    private void send(long number, BackupLine line, @Nullable Command command) throws InterruptedException {
        if (command == null) {
            if (line.truth("hasPassword")) {
                withPassword.add(line.text("user"));
            }
            return;
        }
        if (line.kind().equals("setting")) {
            settings.put(number, command);
            BackupLine.count("setting", 0, counts); // settings come first in the report
            return;
        }
        Sent last = inFlight.peekLast();
        if (last != null && !last.kind.equals(line.kind())) {
            awaitAll();
        }
        if (isUsual(command) && command.minLevel() > level) {
            return;
        }
        if (command instanceof AccessCommand) {
            hasRoles = true;
            if (!accessControl) {
                return;
            }
        }
        send(number, line.kind(), command);
    }

    private void send(long number, String kind, Command command) throws InterruptedException {
        if (inFlight.size() == IN_FLIGHT_MAX) {
            awaitFirst();
        }
        inFlight.add(new Sent(number, kind, command, requests.command("", command, Result.class)));
    }

    /** Clears root values that were set after the backup. */
    private void emptyRoots() throws InterruptedException {
        for (Map.Entry<String, Long> namespace : emptyRoots.entrySet()) {
            String name = namespace.getKey();
            Optional<ElementView> root = whatnot.namespace(name).get("/");
            if (root.isPresent() && !root.get().value().equals(Value.NONE)) {
                send(namespace.getValue(), "root", put(name, AbsolutePath.ROOT, Value.NONE, 0));
            }
        }
        awaitAll();
    }

    private void awaitAll() throws InterruptedException {
        while (!inFlight.isEmpty()) {
            awaitFirst();
        }
    }

    /** Waits for the oldest command. If it failed, waits for the others too, so that none is left running. */
    private void awaitFirst() throws InterruptedException {
        Sent first = inFlight.remove();
        try {
            Result result = Errors.await(first.result);
            if (result instanceof Refused refused && refused.code() == ErrorCode.POOL_EXISTS) {
                result = resize((PoolCommand.Create) first.command);
            } else if (result instanceof Refused refused && refused.code() == ErrorCode.RESOURCE_EXHAUSTED) {
                raiseLimits();
                result = Errors.await(requests.command("", first.command, Result.class));
            }
            if (!(result instanceof Refused refused) || refused.code() == ErrorCode.NAMESPACE_EXISTS) {
                BackupLine.count(first.kind, 1, counts);
            } else if (LEAVES_OUT_ONE.contains(refused.code()) || isDeniedAtPath(first, refused)) {
                leftOut++;
                if (leftOut <= NAMED_MAX) {
                    notes.add("line " + first.line + " was left out: " + refused.message());
                }
            } else {
                throw Errors.of(refused);
            }
        } catch (WhatnotException e) {
            CompletableFuture<?>[] others = inFlight.stream().map(Sent::result).toArray(CompletableFuture<?>[]::new);
            inFlight.clear();
            Errors.await(CompletableFuture.allOf(others).handle((done, failure) -> true));
            throw new WhatnotException(e.code(), e.outcome(), "line " + first.line + ": " + e.explanation());
        }
    }

    /** Raises the limits to their maximum for the duration of the restore. */
    private void raiseLimits() throws InterruptedException {
        if (!raised.isEmpty()) {
            return;
        }
        Map<String, Long> highest = new LinkedHashMap<>();
        for (Result.SettingView setting : whatnot.admin().settings()) {
            if (LIMITS.contains(setting.name())) {
                highest.put(setting.name(), setting.max());
                raised.put(setting.name(), setting.value());
            }
        }
        whatnot.admin().changeSettings(highest);
    }

    private void lowerLimits() throws InterruptedException {
        if (!raised.isEmpty()) {
            whatnot.admin().changeSettings(raised);
        }
    }

    /** Permissions differ by path, so other elements may still be restored after such a denial. */
    private static boolean isDeniedAtPath(Sent sent, Refused refused) {
        return sent.command instanceof ElementCommand && refused.code() == ErrorCode.PERMISSION_DENIED;
    }

    /** Resizes an existing pool, keeping its claims. Its prefix option can't be changed without ending them. */
    private Result resize(PoolCommand.Create create) throws InterruptedException {
        Query query = new Query.Pool(create.namespace(), create.path(), 1);
        boolean prefix = Errors.await(requests.read(query, Consistency.LINEARIZABLE, Result.Pool.class))
                .pool()
                .map(Result.PoolView::prefix)
                .orElse(create.prefix());
        if (prefix != create.prefix()) {
            return new Refused(
                    ErrorCode.POOL_EXISTS,
                    "the pool at " + create.path() + " in namespace " + create.namespace() + " serves "
                            + (prefix
                                    ? "what is below it, and that of the backup does not"
                                    : "its own path alone, and that of the backup also serves what is below")
                            + "; remove it, and restore again");
        }
        return Errors.await(requests.command(
                "", new PoolCommand.Resize(create.namespace(), create.path(), create.size(), 0), Result.class));
    }

    /** Reports roles skipped because the cluster has no access control, and users who need a new password. */
    private void noteAccess() throws InterruptedException {
        if (!accessControl) {
            if (hasRoles) {
                notes.add("users, roles and their permissions were left out: this cluster has no access control");
            }
            return;
        }
        for (Result.UserView user : whatnot.access().users()) {
            if (user.hasPassword()) {
                withPassword.remove(user.name());
            }
        }
        if (!withPassword.isEmpty()) {
            notes.add("backups have no passwords; give these users new ones by \"whatnot user password\": "
                    + String.join(", ", withPassword));
        }
    }
}
