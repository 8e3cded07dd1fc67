package io.whatnot.spring;

import io.whatnot.testing.LocalCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A cluster and a database for any number of {@link TableInstance}s. */
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
abstract class TableInstances {
    final LocalCluster cluster = new LocalCluster();
    final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;USER=sa";

    /** Passes no cache. */
    final JdbcTemplate otherProgram = new JdbcTemplate(new DriverManagerDataSource(url));

    private final List<TableInstance> started = new ArrayList<>();

    TableInstances() {
        TableInstance.SCHEMA.forEach(otherProgram::execute);
    }

    TableInstance start(String... properties) {
        return start(context -> {}, properties);
    }

    TableInstance start(Consumer<AnnotationConfigApplicationContext> more, String... properties) {
        started.add(new TableInstance(cluster.client("instance-" + started.size()), url, more, properties));
        return started.get(started.size() - 1);
    }

    /** Lets one method of an object return what the function makes of its result. */
    static <T> T changing(T target, String method, UnaryOperator<Object> change) {
        ProxyFactory proxy = new ProxyFactory(target);
        proxy.addAdvice((MethodInterceptor)
                call -> call.getMethod().getName().equals(method) ? change.apply(call.proceed()) : call.proceed());
        @SuppressWarnings("unchecked")
        T changed = (T) proxy.getProxy();
        return changed;
    }

    @AfterEach
    void stop() {
        started.forEach(TableInstance::close);
        cluster.close();
        otherProgram.execute("shutdown");
    }
}
