package io.mainstay.spring;

import io.mainstay.client.MainstayClient;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/// Configures service discovery.
@AutoConfiguration(
        after = MainstayClientAutoConfiguration.class,
        beforeName = {
            "org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClientAutoConfiguration"
        })
@ConditionalOnBean(MainstayClient.class)
public class MainstayDiscoveryAutoConfiguration {

    @Bean(destroyMethod = "close")
    BackgroundScheduler mainstayBackground() {
        return new BackgroundScheduler();
    }

    @Bean
    HeartbeatEventPublisher mainstayHeartbeat(
            ApplicationContext context, BackgroundScheduler background) {
        return new HeartbeatEventPublisher(context, background);
    }

    @Bean(destroyMethod = "close")
    ServiceViews mainstayServiceViews(
            MainstayClient client,
            MainstayDiscoveryProperties properties,
            HeartbeatEventPublisher heartbeat) {
        return new ServiceViews(client, properties.getFirstViewTimeout(), heartbeat);
    }

    @Bean
    ServiceNameCatalog mainstayServiceCatalog(
            MainstayClient client,
            HeartbeatEventPublisher heartbeat,
            BackgroundScheduler background,
            MainstayDiscoveryProperties properties) {
        ServiceNameCatalog catalog = new ServiceNameCatalog(client, heartbeat);
        background.schedulePeriodic(
                properties.getCatalogInterval(),
                "refresh of the service names",
                catalog::fetchNames);
        return catalog;
    }

    /// Discovery for blocking code.
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBlockingDiscoveryEnabled
    static class Blocking {

        @Bean
        @ConditionalOnMissingBean
        MainstayDiscoveryClient mainstayDiscoveryClient(
                ServiceViews views,
                ServiceNameCatalog catalog,
                MainstayDiscoveryProperties properties) {
            return new MainstayDiscoveryClient(views, catalog, properties.getOrder());
        }
    }

    /// Discovery for reactive code.
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnReactiveDiscoveryEnabled
    static class Reactive {

        @Bean
        @ConditionalOnMissingBean
        MainstayReactiveDiscoveryClient mainstayReactiveDiscoveryClient(
                ServiceViews views,
                ServiceNameCatalog catalog,
                MainstayDiscoveryProperties properties) {
            return new MainstayReactiveDiscoveryClient(views, catalog, properties.getOrder());
        }
    }
}
