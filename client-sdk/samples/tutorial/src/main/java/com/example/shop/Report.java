package com.example.shop;

import io.whatnot.spring.Current;
import io.whatnot.spring.RunOnce;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Every instance has the timer, but only one writes each report. */
@Component
class Report {
    private static final Logger LOG = LoggerFactory.getLogger(Report.class);

    @RunOnce
    @Scheduled(cron = "*/5 * * * * *")
    void write() {
        LOG.info("Report for {}", Current.scheduledTime());
    }
}
