package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Change;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;

/** Runs the Reactive Streams TCK against watches. Its rules are TestNG methods, which are called from here. */
final class WatchPublisherTckTest {
    /** More than any rule consumes. The rule about overflowing demand asks for two billion, and cancels after a few. */
    private static final int EVENTS_MAX = 1_000;

    private final NamespaceManager client = NamespaceManager.local();
    private final AtomicInteger namespaces = new AtomicInteger();

    @AfterEach
    void close() {
        client.close();
    }

    private final class Verification extends FlowPublisherVerification<WatchEvent> {
        Verification() {
            super(new TestEnvironment(10_000, 50, 10), 100);
        }

        /** A watch ends only with an error. So this one replays some events up to the drop of its namespace, which counts as the end. */
        @Override
        public Flow.Publisher<WatchEvent> createFlowPublisher(long count) {
            Namespace namespace = client.namespace("n" + namespaces.incrementAndGet());
            Revision before = writeAndDrop(namespace, Math.min(count, EVENTS_MAX));
            WatchRequest watch = namespace.watch("/a").changes(Change.EDITED).after(before);
            return subscriber -> watch.subscribe(subscriber == null ? subscriber : new CompletingAtTheDrop(subscriber));
        }

        @Override
        public Flow.Publisher<WatchEvent> createFailedFlowPublisher() {
            NamespaceManager closed = NamespaceManager.local();
            WatchRequest watch = closed.namespace("n").watch("/a");
            closed.close();
            return watch;
        }

        /** The optional rules must hold too. */
        @Override
        public void optionalActivePublisherTest(long count, boolean completes, PublisherTestRun<WatchEvent> body)
                throws Throwable {
            activePublisherTest(count, completes, body);
        }
    }

    /** Returns the revision before the edits. */
    private Revision writeAndDrop(Namespace namespace, long edits) {
        try {
            Revision before = namespace.put("/a", Value.of("first")).revision();
            for (int i = 0; i < edits; i++) {
                namespace.put("/a", Value.of("" + i));
            }
            client.dropNamespace(namespace.name());
            return before;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private record CompletingAtTheDrop(Flow.Subscriber<? super WatchEvent> to) implements Flow.Subscriber<WatchEvent> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            to.onSubscribe(subscription);
        }

        @Override
        public void onNext(WatchEvent event) {
            to.onNext(event);
        }

        @Override
        public void onError(Throwable why) {
            if (why instanceof WhatnotException ended && ended.code() == ErrorCode.NO_SUCH_NAMESPACE) {
                to.onComplete();
            } else {
                to.onError(why);
            }
        }

        @Override
        public void onComplete() {
            to.onComplete();
        }
    }

    /** The TCK also lists the rules that it can't test, under names that begin with "untested". */
    @TestFactory
    Stream<DynamicTest> aWatchFollowsTheRules() {
        List<Method> rules = Stream.of(Verification.class.getMethods())
                .filter(method -> method.getName().matches("(required|optional|stochastic)_.*"))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
        assertThat(rules).hasSizeGreaterThan(25);
        return rules.stream().map(rule -> DynamicTest.dynamicTest(rule.getName(), () -> check(rule)));
    }

    private void check(Method rule) throws Throwable {
        Verification verification = new Verification();
        verification.setUp();
        try {
            rule.invoke(verification);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
