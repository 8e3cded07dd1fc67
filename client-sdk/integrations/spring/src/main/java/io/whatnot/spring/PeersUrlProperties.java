package io.whatnot.spring;

import io.whatnot.client.internal.base.ClassPath;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Properties;
import java.util.ServiceLoader;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.util.ClassUtils;

/**
 * A connection for the peers alone, such as one that passes by PgBouncer.
 *
 * @param url With jdbc: the JDBC URL for the table of the peers. Default: the application's data source is used.
 * @param username With url: the user. Default: spring.datasource.username.
 * @param password With url: the password. Default: spring.datasource.password, unless a username is set here.
 */
@ConfigurationProperties("whatnot.peers")
record PeersUrlProperties(
        @Nullable String url,
        @Nullable String username,
        @Nullable String password) {
    PeersUrlProperties {
        url = ElasticProperties.clean(url);
        username = ElasticProperties.clean(username);
    }

    /** Null without a URL. */
    @Nullable
    DataSource dataSource(Environment environment) {
        ElasticProperties.PeersProperties.requireWith("username", username, "url", url);
        ElasticProperties.PeersProperties.requireWith("password", password, "url", url);
        if (url == null) {
            return null;
        }
        Properties login = new Properties();
        if (username == null) {
            Optional.ofNullable(environment.getProperty("spring.datasource.username"))
                    .ifPresent(user -> login.setProperty("user", user));
            Optional.ofNullable(environment.getProperty("spring.datasource.password"))
                    .ifPresent(usual -> login.setProperty("password", usual));
        } else {
            login.setProperty("user", username);
        }
        if (password != null) {
            login.setProperty("password", password);
        }
        if (!ClassUtils.isPresent(
                "org.springframework.jdbc.datasource.SimpleDriverDataSource",
                getClass().getClassLoader())) {
            throw new WrongPropertyException(
                    "whatnot.peers.url needs Spring JDBC", "Add the dependency org.springframework:spring-jdbc.");
        }
        return WithSpringJdbc.dataSource(url, login);
    }

    /** Hides the password, which the URL may have too. */
    @Override
    public String toString() {
        return "the connection of the peers";
    }

    /** Is loaded only if Spring JDBC is there. */
    private static final class WithSpringJdbc {
        static DataSource dataSource(String url, Properties login) {
            try {
                // In a web container, the drivers of the application register only when they are loaded.
                ServiceLoader.load(Driver.class, ClassPath.contextLoader()).forEach(driver -> {});
                return new SimpleDriverDataSource(DriverManager.getDriver(url), url, login);
            } catch (SQLException e) {
                throw new WrongPropertyException(
                        "no JDBC driver accepts whatnot.peers.url",
                        "Write it like jdbc:postgresql://database:5432/shop, and add the driver as a dependency.");
            }
        }
    }
}
