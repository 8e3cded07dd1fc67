package io.whatnot.node.access;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.observe.AuditTrail;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.node.config.NodeConfig;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up access control from the node's settings: stored users, accepted token issuers, and the audit log. */
public final class AccessControl implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);

    private static final long REFRESH_SECONDS = 10;

    private final ScheduledExecutorService files = thread("whatnot-access");
    private final ScheduledExecutorService logins = thread("whatnot-logins");
    /** Answers wait for this thread, so it must not be the one that runs the application's audit listener. */
    private final ScheduledExecutorService users = thread("whatnot-users");

    private final @Nullable AuditFile auditFile;
    private final Gatekeeper gatekeeper;
    /** The thread that runs the application's audit listener now. */
    private volatile @Nullable Thread listening;

    /**
     * Reads the configured files and configures the engine. Call it before the engine starts.
     *
     * @param audit receives the audit records, in addition to the audit log; may be null
     * @throws IOException if a file can't be read or written; the message names it
     */
    public AccessControl(NodeConfig config, Engine engine, @Nullable Consumer<AuditRecord> audit) throws IOException {
        NodeConfig.Access access = config.access();
        auditFile = access == null || access.auditLog() == null
                ? null
                : new AuditFile(access.auditLog(), InstantSource.system());
        try {
            AuditTrail trail = auditFile == null && (audit == null || access == null)
                    ? null
                    : new AuditTrail(files, records -> write(records, audit));
            if (trail != null) {
                engine.audit(trail);
            }
            if (access != null) {
                PrivateFolder.restrict(config.data());
                engine.controlAccess(
                        RememberedUsers.in(config.data(), access.administrators(), access.passwordFile(), users));
            }
            gatekeeper = new Gatekeeper(engine, access != null, config.secret() != null, tokens(access), trail, logins);
        } catch (IOException | RuntimeException e) {
            files.shutdownNow();
            users.shutdownNow();
            logins.shutdownNow();
            closeAuditFile();
            throw e;
        }
    }

    private void write(List<AuditRecord> records, @Nullable Consumer<AuditRecord> audit) {
        if (auditFile != null) {
            auditFile.write(records);
        }
        if (audit != null) {
            records.forEach(each -> tell(audit, each));
        }
    }

    private void tell(Consumer<AuditRecord> audit, AuditRecord record) {
        listening = Thread.currentThread();
        try {
            audit.accept(record);
        } catch (Throwable e) { // no listener failure may stop the node
            LOG.error("the application's audit listener failed", e);
        } finally {
            listening = null;
        }
    }

    private @Nullable JsonWebTokens tokens(NodeConfig.@Nullable Access access) throws IOException {
        NodeConfig.Jwt jwt = access == null ? null : access.jwt();
        if (jwt == null) {
            return null;
        }
        JsonWebTokens tokens = new JsonWebTokens(jwt.keys(), jwt.issuer(), jwt.audience(), InstantSource.system());
        files.scheduleWithFixedDelay(tokens::refresh, REFRESH_SECONDS, REFRESH_SECONDS, TimeUnit.SECONDS);
        return tokens;
    }

    /** Returns the gatekeeper, which checks the credentials of callers. */
    public Gatekeeper gatekeeper() {
        return gatekeeper;
    }

    /**
     * Finishes pending writes and stops. If the application's audit listener calls this method, the writes finish after
     * the listener returns.
     */
    @Override
    public void close() {
        logins.shutdownNow();
        finish(users);
        if (Thread.currentThread() == listening) {
            files.execute(this::closeAuditFile);
            files.shutdown();
            return;
        }
        finish(files);
        closeAuditFile();
    }

    private static void finish(ScheduledExecutorService thread) {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(5, TimeUnit.SECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeAuditFile() {
        if (auditFile != null) {
            auditFile.close();
        }
    }

    private static ScheduledExecutorService thread(String name) {
        return Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
    }
}
