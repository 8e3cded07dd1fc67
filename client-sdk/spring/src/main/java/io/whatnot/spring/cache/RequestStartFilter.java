package io.whatnot.spring.cache;

import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import java.io.IOException;
import org.springframework.core.Ordered;

/** Notes the {@link RequestStart}, before anything can open a persistence context. */
public final class RequestStartFilter implements Filter, Ordered {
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
