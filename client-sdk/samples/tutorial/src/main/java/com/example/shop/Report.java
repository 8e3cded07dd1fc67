package com.example.shop;

import io.whatnot.client.Namespace;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Every instance has the timer, but only one writes each report. */
@Component
class Report {
    private static final Logger LOG = LoggerFactory.getLogger(Report.class);

    private final Namespace shop;

    Report(Namespace shop) {
        this.shop = shop;
    }

    @Scheduled(cron = "*/5 * * * * *")
    void write() throws Exception {
        Instant due = Instant.ofEpochSecond(Instant.now().getEpochSecond() / 5 * 5);
        shop.runOnce("/jobs/report", due, lease -> LOG.info("Report for {}", due));
    }
}
