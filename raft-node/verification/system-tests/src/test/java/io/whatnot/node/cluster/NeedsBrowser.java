package io.whatnot.node.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIf;

/** Skips a test class on a machine that can't start a {@link Browser}. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@EnabledIf(
        value = "io.whatnot.node.cluster.Browser#isInstalled",
        disabledReason =
                "there is no chromium with chromedriver: install Debian's packages chromium and chromium-driver")
@interface NeedsBrowser {}
