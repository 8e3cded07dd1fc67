package io.whatnot.spring.tables;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.util.ClassUtils;

/**
 * Gives the connections of each data source bean a {@link ConnectionListener}. The proxy is a subclass if possible, so the pool can still be injected by
 * its own type. It comes before other post-processors, so that it is nearest to the pool.
 */
public final class DataSourceWrapper implements BeanPostProcessor, PriorityOrdered {
    private static final boolean HAS_SPRING_JDBC = ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.DelegatingDataSource", DataSourceWrapper.class.getClassLoader());

    /** Under {@code @DSTransactional}, it ignores commit and close, and later calls them on the connection inside it. */
    private static final String SHARED_CONNECTION = "com.baomidou.dynamic.datasource.tx.ConnectionProxy";

    private final TableCaches all;
    private final @Nullable ClassLoader classes;

    private final boolean needsWrites;

    /** @param needsWrites false if it only looks for signs of tenants, which is not worth the loss of a bean's type */
    public DataSourceWrapper(TableCaches all, @Nullable ClassLoader classes, boolean needsWrites) {
        this.needsWrites = needsWrites;
        this.all = all;
        this.classes = classes;
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof DataSource source ? wrap(source) : bean;
    }

    private DataSource wrap(DataSource source) {
        if (source instanceof WrappedDataSource) {
            return source;
        }
        // Transaction managers look behind some of these, and a lazy one must not be asked for its auto-commit.
        if (HAS_SPRING_JDBC && source instanceof DelegatingDataSource outer && outer.getTargetDataSource() != null) {
            outer.setTargetDataSource(wrap(outer.getTargetDataSource()));
            return source;
        }
        if (!needsWrites && !canExtend(source.getClass())) {
            return source;
        }
        ProxyFactory proxy = new ProxyFactory(source);
        proxy.setProxyTargetClass(canExtend(source.getClass()));
        proxy.addInterface(WrappedDataSource.class);
        proxy.addAdvice((MethodInterceptor) call -> invoke(call, source));
        return (DataSource) proxy.getProxy(classes);
    }

    /** Druid's getConnection returns a class of its own, so an override could not return a proxy. */
    private static boolean canExtend(Class<?> type) {
        return !Modifier.isPrivate(type.getModifiers())
                && !Modifier.isFinal(type.getModifiers())
                && Stream.of(type.getMethods())
                        .filter(method -> method.getName().equals("getConnection"))
                        .allMatch(method ->
                                method.getReturnType() == Connection.class && !Modifier.isFinal(method.getModifiers()));
    }

    private @Nullable Object invoke(MethodInvocation call, DataSource original) throws Throwable {
        Method method = call.getMethod();
        if (method.getDeclaringClass() == WrappedDataSource.class) {
            return new WrappedDataSource.Original(original);
        } else if (method.getParameterCount() == 1 && call.getArguments()[0] == WrappedDataSource.class) {
            return method.getName().equals("unwrap") ? ((ProxyMethodInvocation) call).getProxy() : true;
        }
        if (method.getParameterCount() == 1 && method.getParameterTypes()[0] == Connection.class) {
            // HikariCP's evictConnection ignores any connection but its own.
            Connection own = ConnectionProxy.targetOf(call.getArguments()[0]);
            call.getArguments()[0] = own != null ? own : call.getArguments()[0];
        }
        Object result = call.proceed();
        if (result instanceof Connection connection && method.getReturnType() == Connection.class) {
            if (method.getParameterCount() == 2) {
                all.tenants.suspect("the application has chosen the user of a connection");
            }
            all.lookUp.inDatabaseOf(original, connection);
            return listenTo(connection);
        }
        return result;
    }

    private Connection listenTo(Connection connection) {
        if (ConnectionProxy.targetOf(connection) != null) {
            return connection; // a router has got it from another bean
        }
        if (connection.getClass().getName().equals(SHARED_CONNECTION)) {
            BeanWrapper shared = new BeanWrapperImpl(connection);
            shared.setPropertyValue(
                    "connection", listenTo((Connection) Objects.requireNonNull(shared.getPropertyValue("connection"))));
            return connection;
        }
        return ConnectionProxy.of(connection, new ConnectionListener(all, connection));
    }
}
