package io.mainstay.spring;

import feign.Capability;

import io.mainstay.client.call.CallPolicies;
import io.mainstay.client.call.GuardedCalls;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.cloud.openfeign.loadbalancer.FeignBlockingLoadBalancerClient;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.task.TaskDecorator;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.web.reactive.function.client.WebClient;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/// Applies the policies of gateway routes (timeouts, retries, bulkhead, circuit breaker and
/// fallback) to load-balanced calls. Enable it with `mainstay.calls.node=http://localhost:8700`.
@AutoConfiguration(
        beforeName = "org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration")
@ConditionalOnClass({LoadBalancerClient.class, ClientHttpResponse.class})
@ConditionalOnProperty("mainstay.calls.node")
@EnableConfigurationProperties({MainstayClientProperties.class, MainstayCallsProperties.class})
public class MainstayCallsAutoConfiguration {

    @Bean(destroyMethod = "close")
    CallPolicies mainstayCallPolicies(
            MainstayCallsProperties properties, MainstayClientProperties client) {
        return CallPolicies.of(
                URI.create(properties.getNode()),
                client.credentials(),
                Duration.ofMillis(Math.max(100, properties.getRefresh().toMillis())));
    }

    /// @param decorator propagates the caller's thread-local context, if the application defines
    ///     one
    @Bean
    GuardedCalls mainstayGuardedCalls(
            CallPolicies policies,
            MainstayCallsProperties properties,
            ObjectProvider<TaskDecorator> decorator) {
        if (!properties.isOwnThreads()) {
            return new GuardedCalls(policies::of);
        }
        // Not a bean, because Spring Boot would then not create the application's default executor.
        Executor threads =
                Executors.newCachedThreadPool(MainstayCallsAutoConfiguration::newDaemonThread);
        TaskDecorator taskDecorator = decorator.getIfUnique(() -> task -> task);
        return new GuardedCalls(
                policies::of, task -> threads.execute(taskDecorator.decorate(task)));
    }

    private static Thread newDaemonThread(Runnable task) {
        Thread thread = new Thread(task, "mainstay-call");
        thread.setDaemon(true);
        return thread;
    }

    /// Static and lazy, so that this post-processor does not cause other beans to be created early.
    @Bean
    static BeanPostProcessor mainstayGuardedLoadBalancer(ObjectProvider<GuardedCalls> calls) {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean instanceof LoadBalancerClient balancer
                        ? new GuardedLoadBalancerClient(balancer, calls.getObject())
                        : bean;
            }
        };
    }

    /// Adds the deadline and attempt headers to requests of `RestTemplate`, `RestClient` and
    /// interface clients.
    @Bean
    LoadBalancerRequestTransformer mainstayCallHeaders() {
        return (request, instance) -> {
            Map<String, String> headers = GuardedCalls.headers();
            return headers.isEmpty() ? request : new ExtraHeadersRequest(request, headers);
        };
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class ServletConfiguration {

        @Bean
        ServedRequestFilter mainstayServedRequests() {
            return new ServedRequestFilter();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class ReactiveServerConfiguration {

        @Bean
        ServedRequestWebFilter mainstayServedExchanges() {
            return new ServedRequestWebFilter();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({LoadBalancedExchangeFilterFunction.class, WebClient.class})
    static class WebClientConfiguration {

        @Bean
        static BeanPostProcessor mainstayGuardedExchanges(ObjectProvider<GuardedCalls> calls) {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    return bean instanceof LoadBalancedExchangeFilterFunction balancer
                            ? GuardedExchangeFilter.guard(balancer, calls.getObject())
                            : bean;
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Capability.class, FeignBlockingLoadBalancerClient.class})
    static class FeignConfiguration {

        @Bean
        GuardedFeignClients mainstayGuardedFeignClients(GuardedCalls calls) {
            return new GuardedFeignClients(calls);
        }
    }
}
