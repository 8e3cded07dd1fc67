package io.whatnot.samples.recipes;

import io.whatnot.client.Namespace;
import io.whatnot.client.RateLimiter;
import java.time.Duration;

/** Lets all processes together send at most 100 mails a minute. */
public final class MailGate {
    private final RateLimiter mails;

    public MailGate(Namespace namespace) {
        mails = namespace.rateLimiter("/limits/mail", 100, Duration.ofMinutes(1));
    }

    /** Waits until the mail may be sent, and sends it. */
    public void send(Runnable mail) throws InterruptedException {
        mails.acquire();
        mail.run();
    }
}
