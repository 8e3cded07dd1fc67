package io.whatnot.core.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** How long tests wait, so that a slow and busy machine does not fail them. */
public final class Patience {
    /** It only ends a test that would hang. */
    public static final Duration LIMIT = Duration.ofSeconds(45);

    /** The election time-out of test clusters. With a short one, a starved follower deposes a healthy leader. */
    public static final int ELECTION_MILLIS = 4_000;

    private Patience() {}

    /** Makes the limit the default of {@code await()}. */
    public static final class ByDefault implements LauncherSessionListener {
        @Override
        public void launcherSessionOpened(LauncherSession session) {
            Awaitility.setDefaultTimeout(LIMIT);
        }
    }
}
