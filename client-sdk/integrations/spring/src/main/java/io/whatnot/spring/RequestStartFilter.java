package io.whatnot.spring;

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
 * Lets coherent caches store values while a session of JPA or Hibernate stays open for a whole web request. It notes when the request
 * began, so it must come before the filter that opens the session. The starter installs it; without Spring Boot, add it yourself.
 */
public final class RequestStartFilter implements Filter, Ordered {
    /** For the servlet container. */
    public RequestStartFilter() {}

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    @SuppressWarnings("try") // the resource is used through its thread
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        // A later dispatch gets the persistence context of the first.
        try (RequestStart start = request.getDispatcherType() == DispatcherType.REQUEST ? new RequestStart() : null) {
            chain.doFilter(request, response);
        }
    }
}
