package io.whatnot.spring;

import io.whatnot.client.internal.base.Owners;
import io.whatnot.spring.cache.RequestStart;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import java.io.IOException;
import org.springframework.core.Ordered;

/**
 * Tells Whatnot where a web request begins. The starter installs it; without Spring Boot, add it yourself, as the first filter.
 *
 * <p>The request becomes an owner of its own, so it can't enter a lease that an earlier request on its thread has handed on. And
 * coherent caches can store values while a session of JPA or Hibernate stays open for the whole request.
 */
public final class RequestStartFilter implements Filter, Ordered {
    /** For the servlet container. */
    public RequestStartFilter() {}

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    @SuppressWarnings("try") // the resources are used through their thread
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (request.getDispatcherType()
                != DispatcherType.REQUEST) { // it gets the persistence context of the first dispatch
            chain.doFilter(request, response);
            return;
        }
        try (RequestStart start = new RequestStart();
                Owners.Turn turn = Owners.beginTask()) {
            chain.doFilter(request, response);
        }
    }
}
