package io.mainstay.spring;

import io.mainstay.client.balance.LoadBalancer;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.loadbalancer.core.ReactorLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/// Configures the child context of one load-balanced service. If the application selects one of
/// Spring's supplier chains (`spring.cloud.loadbalancer.configurations`) or defines its own
/// supplier bean, that supplier is used on top of Mainstay's discovery client.
@Configuration(proxyBeanMethods = false)
public class MainstayLoadBalancerClientConfiguration {

    @Bean
    @ConditionalOnMissingBean(ServiceInstanceListSupplier.class)
    @ConditionalOnProperty(
            name = "spring.cloud.loadbalancer.configurations",
            havingValue = "default",
            matchIfMissing = true)
    MainstayServiceInstanceListSupplier mainstayServiceInstanceListSupplier(
            Environment environment, ServiceViews views) {
        return new MainstayServiceInstanceListSupplier(service(environment), views);
    }

    /// Works only with Mainstay's supplier. With any other supplier, Spring's own load balancer is
    /// used.
    @Bean
    @ConditionalOnMissingBean(ReactorLoadBalancer.class)
    @ConditionalOnBean(MainstayServiceInstanceListSupplier.class)
    MainstayLoadBalancer mainstayLoadBalancer(
            Environment environment,
            ServiceViews views,
            MainstayLoadBalancerProperties properties,
            MainstayDiscoveryProperties discovery) {
        String service = service(environment);
        LoadBalancer balancer =
                LoadBalancer.of(() -> views.view(service), properties.getPolicy().create());
        return new MainstayLoadBalancer(
                service,
                views,
                properties.isZoneFirst() ? balancer.zoneFirst(discovery.getZone()) : balancer);
    }

    @Bean
    @ConditionalOnBean(MainstayLoadBalancer.class)
    CallOutcomeReporter mainstayCallOutcomes() {
        return new CallOutcomeReporter();
    }

    private static String service(Environment environment) {
        return environment.getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME);
    }
}
