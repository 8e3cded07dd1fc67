package io.whatnot.node.access;

import io.whatnot.core.engine.AuditTrail;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.state.State;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tells whose a token is, gives tokens for passwords, and has those who are kept out counted and audited. */
public final class Gatekeeper {
    private static final int REFUSALS_A_MINUTE = 300;

    private final Engine engine;
    private final boolean isRequired;
    private final @Nullable JsonWebTokens jsonWebTokens;
    private final @Nullable AuditTrail audit;
    private final Passwords passwords;
    private final InstantSource clock = InstantSource.system();
    private long refusalsMinute;
    private int refusals;

    /**
     * @param isRequired whether this node's settings ask for access control
     * @param jsonWebTokens accepts tokens of an issuer outside; null if there is none
     * @param audit told of who is kept out; null for nobody
     * @param logins where passwords are checked; runs one thing after the other
     */
    public Gatekeeper(
            Engine engine,
            boolean isRequired,
            @Nullable JsonWebTokens jsonWebTokens,
            @Nullable AuditTrail audit,
            Executor logins) {
        this.engine = engine;
        this.isRequired = isRequired;
        this.jsonWebTokens = jsonWebTokens;
        this.audit = audit;
        this.passwords = new Passwords(engine::state, logins, System::nanoTime, clock);
    }

    /** Whether everybody has to show who he is: as soon as the node is set so, or the cluster is. */
    public boolean isOn() {
        return isRequired || engine.state().access().isOn();
    }

    /** Whose a token is.
     *
     * @throws TokenException if it is not good */
    public Identity check(String token) throws TokenException {
        State state = engine.state();
        if (token.startsWith(ClusterTokens.PREFIX)) {
            if (!state.access().isOn()) {
                throw new TokenException(
                        "access control is not enabled yet, and the token is from an earlier time; log in again");
            }
            return ClusterTokens.check(state.access(), token, clock.millis());
        }
        if (jsonWebTokens == null) {
            throw new TokenException("this node does not accept tokens of other issuers: log in with a password, or set"
                    + " access.jwtKeys on the nodes");
        }
        return jsonWebTokens.check(token);
    }

    /** What to tell who shows nothing. */
    public TokenException unknown() {
        return new TokenException(
                "this cluster needs credentials: configure a certificate, a token, or a name and a password for the client");
    }

    /** Somebody was kept out. */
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

    /** Whoever is refused again and again must not fill the audit log, and so push out what others did. */
    private synchronized boolean isAmongTheFirst() {
        long minute = clock.millis() / 60_000;
        if (minute != refusalsMinute) {
            refusalsMinute = minute;
            refusals = 0;
        }
        return ++refusals <= REFUSALS_A_MINUTE;
    }

    private void tell(Actor actor, String action, String details, @Nullable String refusal) {
        if (audit != null && refusal != null && !isAmongTheFirst()) {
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
