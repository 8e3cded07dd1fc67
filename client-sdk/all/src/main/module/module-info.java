/** It is open, because Spring and Hibernate create its internal classes, and Kryo generates code that uses them. */
open module io.whatnot.all {
    requires transitive java.sql;
    requires java.management;
    requires java.naming;
    requires jdk.management;
    requires jdk.unsupported;
    requires org.slf4j;

    // The libraries of the adapters, which an application brings if it uses them.
    requires static java.desktop;
    requires static jdk.httpserver;
    requires static jdk.jfr;
    requires static com.zaxxer.hikari;
    requires static hessian;
    requires static io.opentelemetry.api;
    requires static io.opentelemetry.context;
    requires static jakarta.persistence;
    requires static jakarta.servlet;
    requires static jul.to.slf4j;
    requires static micrometer.core;
    requires static net.javacrumbs.shedlock.core;
    requires static org.hibernate.orm.core;
    requires static org.jspecify;
    requires static org.junit.jupiter.api;
    requires static org.reactivestreams;
    requires static reactor.core;
    requires static spring.core; // an automatic module, so it makes all others readable
    requires static testcontainers;

    exports io.whatnot.cache;
    exports io.whatnot.client;
    exports io.whatnot.client.guard;
    exports io.whatnot.core.annotation;
    exports io.whatnot.core.model;
    exports io.whatnot.core.platform;
    exports io.whatnot.hessian;
    exports io.whatnot.opentelemetry;
    exports io.whatnot.spring;
    exports io.whatnot.testing;

    uses io.whatnot.client.internal.lease.transaction.OrmSessions;
    uses io.whatnot.core.embedded.NodeStarter;
    uses io.whatnot.core.model.Tracing;
    uses io.whatnot.node.port.EtcdApi;

    provides io.whatnot.client.internal.lease.transaction.OrmSessions with io.whatnot.hibernate.internal.stale.BoundSessions;
    provides io.whatnot.core.embedded.NodeStarter with io.whatnot.node.ApplicationNodes;
    provides io.whatnot.core.model.Tracing with io.whatnot.opentelemetry.OpenTelemetryTracing;
    provides org.hibernate.integrator.spi.Integrator with io.whatnot.hibernate.internal.WhatnotBootstrap;
    provides org.hibernate.service.spi.ServiceContributor with io.whatnot.hibernate.internal.WhatnotBootstrap;
}
