package io.whatnot.node.access;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.observe.AuditQuota;
import io.whatnot.core.engine.observe.AuditTrail;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.state.State;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.Origin;
import io.whatnot.core.wire.Peer;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Verifies tokens, issues tokens for passwords, and reports refused callers to the counters and the audit trail. */
public final class Gatekeeper {
    private final Engine engine;
    private final boolean isRequired;
    private final boolean hasSecret;
    private final @Nullable JsonWebTokens jsonWebTokens;
    private final @Nullable AuditTrail audit;
    private final Passwords passwords;
    private final InstantSource clock = InstantSource.system();
    private final AuditQuota quota = new AuditQuota();

    /**
     * @param isRequired whether this node's settings ask for access control
     * @param hasSecret whether this node accepts only the certificates of a secret
     * @param jsonWebTokens verifies tokens of an external issuer; null if there is none
     * @param audit records logins and refused calls; may be null
     * @param logins runs the password checks, one at a time
     */
    public Gatekeeper(
            Engine engine,
            boolean isRequired,
            boolean hasSecret,
            @Nullable JsonWebTokens jsonWebTokens,
            @Nullable AuditTrail audit,
            Executor logins) {
        this.engine = engine;
        this.isRequired = isRequired;
        this.hasSecret = hasSecret;
        this.jsonWebTokens = jsonWebTokens;
        this.audit = audit;
        this.passwords = new Passwords(
                () -> engine.lastKnownState().access(),
                engine::isReplaying,
                check -> engine.afterReadIndex(() -> executeUnlessStopped(logins, check)),
                System::nanoTime,
                clock);
    }

    private static void executeUnlessStopped(Executor logins, Runnable check) {
        try {
            logins.execute(check);
        } catch (RejectedExecutionException stopped) {
            // the node has closed the caller's connection
        }
    }

    /** Whether callers must authenticate: true if this node's settings or the cluster enable access control. */
    public boolean isOn() {
        return isRequired || engine.lastKnownState().access().isOn();
    }

    /** A caller that has shown the cluster's secret, and no token. */
    public Peer holderOfSecret() {
        return new Peer(Origin.SECRET, isOn() ? ClusterSecret.USER : "", true, Peer.FOR_GOOD, 0);
    }

    /** Whether each caller with a certificate has the cluster's secret. */
    boolean hasSecret() {
        return hasSecret;
    }

    /**
     * Verifies a token and returns its user.
     *
     * @throws TokenException if the token is invalid
     */
    public Identity check(String token) throws TokenException {
        State state = engine.lastKnownState();
        if (token.startsWith(ClusterTokens.PREFIX)) {
            if (!state.access().isOn() && isRequired) {
                throw TokenException.nodeIsBehind();
            } else if (!state.access().isOn()) {
                throw new TokenException(
                        "access control is not enabled yet, and the token is from an earlier time; log in again");
            }
            return ClusterTokens.check(state.access(), state.revision(), token, clock.millis());
        }
        if (jsonWebTokens == null) {
            throw new TokenException("this node does not accept tokens of other issuers: log in with a password, or set"
                    + " access.jwtKeys on the nodes");
        }
        return jsonWebTokens.check(token);
    }

    /** Returns the error for a caller without credentials. */
    public TokenException unknown() {
        return new TokenException(
                "this cluster needs credentials: configure a certificate, a token, or a name and a password for the client");
    }

    /** Rejects a user without an account. A node that has no users yet can't tell, and must still be monitored. */
    void requireAccount(String user) throws TokenException {
        Access access = engine.lastKnownState().access();
        if (access.isOn() && access.account(user) == null) {
            throw new TokenException("this cluster does not know the user " + user
                    + "; an administrator can give it a role: whatnot grant " + user + " ROLE");
        }
    }

    /** Counts and audits a refused call. */
    public void refused(String address, TokenException why) {
        engine.callRefused();
        tell(Actor.CLUSTER, "Call", "from " + address, String.valueOf(why.getMessage()));
    }

    /** Exchanges a password for a token; never blocks. */
    public void login(String address, String user, String password, Consumer<Passwords.Outcome> outcome) {
        passwords.login(address, user, password, result -> {
            String refusal = result instanceof Passwords.Outcome.Wrong wrong
                    ? wrong.message()
                    : result instanceof Passwords.Outcome.NotNow later ? later.message() : null;
            if (refusal != null) {
                engine.loginRefused();
            }
            tell(new Actor("", 0, user, ""), "Login", "from " + address, refusal);
            outcome.accept(result);
        });
    }

    private void tell(Actor actor, String action, String details, @Nullable String refusal) {
        boolean isWithoutRight =
                refusal != null || AuditQuota.hasNoRoles(engine.lastKnownState().access(), actor.user());
        if (audit != null && isWithoutRight && !quota.admits(clock.millis())) {
            audit.leaveOut(1);
        } else if (audit != null) {
            audit.tell(new AuditRecord(
                    actor,
                    0,
                    action,
                    details,
                    refusal == null ? AuditRecord.DONE : ErrorCode.UNAUTHENTICATED.name(),
                    refusal == null ? "" : refusal));
        }
    }
}
