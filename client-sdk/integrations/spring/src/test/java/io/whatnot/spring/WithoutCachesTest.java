package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.OverridingClassLoader;
import org.springframework.mock.web.MockHttpServletRequest;

/** The modules of the caches are optional. Boot's FilteredClassLoader can't show that, because the adapter's own classes bypass it. */
final class WithoutCachesTest {
    public static class Stock {
        @WithLease("/stock")
        public String sell() {
            return "sold";
        }
    }

    /** Runs in a class loader without the caches. */
    public static final class Request implements Callable<String> {
        @Override
        @SuppressWarnings("NullAway") // the filter only passes the response on
        public String call() {
            StringBuilder answer = new StringBuilder();
            new ApplicationContextRunner()
                    .withClassLoader(getClass().getClassLoader())
                    .withUserConfiguration(WhatnotAutoConfiguration.class, WhatnotCacheAutoConfiguration.class)
                    .withPropertyValues("whatnot.endpoints=local", "whatnot.namespace=shop")
                    .withBean(Stock.class)
                    .run(context -> context.getBean(RequestStartFilter.class)
                            .doFilter(
                                    new MockHttpServletRequest(),
                                    null,
                                    (request, response) -> answer.append(
                                            context.getBean(Stock.class).sell())));
            return answer.toString();
        }
    }

    @Test
    void aWebRequestTakesALock() throws Exception {
        ClassLoader withoutCaches = new OverridingClassLoader(getClass().getClassLoader()) {
            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.startsWith("io.whatnot.spring.");
            }

            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith("io.whatnot.cache.") || name.startsWith("io.whatnot.hibernate.")) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };

        Callable<?> request = (Callable<?>) withoutCaches
                .loadClass(Request.class.getName())
                .getConstructor()
                .newInstance();

        assertThat(request.call()).isEqualTo("sold");
    }
}
