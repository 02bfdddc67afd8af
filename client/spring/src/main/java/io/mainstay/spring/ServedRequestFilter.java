package io.mainstay.spring;

import io.mainstay.client.call.ServedRequest;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.core.Ordered;
import org.springframework.web.filter.OncePerRequestFilter;

import java.io.IOException;

/// Propagates the deadline and attempt number of an incoming request. Outgoing calls made on its
/// behalf stop at the deadline, and are not retried if the request is itself a retry.
final class ServedRequestFilter extends OncePerRequestFilter implements Ordered {

    /// Runs first, so that the time spent in other filters counts against the deadline.
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    protected void doFilterInternal(
            HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        try (ServedRequest.Scope scope = ServedRequest.of(request::getHeader).serve()) {
            chain.doFilter(request, response);
        }
    }
}
