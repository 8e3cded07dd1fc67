package io.whatnot.core.state;

/**
 * Limits on the rate of lease requests and on requests in flight. The leader enforces them before it appends to the
 * log; the state machine ignores them. 0 means no limit, except that a burst of 0 equals its rate.
 *
 * @param identityRate lease requests per second, for all sessions with the same name together
 * @param identityBurst how many at once, after a pause
 * @param sessionRate lease requests per second for one session
 * @param sessionBurst how many at once, after a pause
 * @param pathRate lease requests per second on one path, from all sessions
 * @param pathBurst how many at once, after a pause
 * @param sessionInFlightMax requests of a session that the leader has accepted but not answered
 */
public record Rates(
        int identityRate,
        int identityBurst,
        int sessionRate,
        int sessionBurst,
        int pathRate,
        int pathBurst,
        int sessionInFlightMax) {
    /** No limits. */
    public static final Rates NONE = new Rates(0, 0, 0, 0, 0, 0, 0);

    /** Whether no rate limit applies to lease requests. */
    public boolean isUnlimited() {
        return identityRate == 0 && sessionRate == 0 && pathRate == 0;
    }
}
