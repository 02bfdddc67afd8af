package io.mainstay.example.gateway;

import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/// HTTP clients that resolve services by name. The `RestClient` builder is injected only with
/// `@LoadBalanced`, because this application's gateway has already resolved its addresses.
@Configuration(proxyBeanMethods = false)
class Clients {

    @Bean
    @LoadBalanced
    RestTemplate template() {
        return new RestTemplate();
    }

    @Bean(defaultCandidate = false)
    @LoadBalanced
    RestClient.Builder client() {
        return RestClient.builder();
    }

    @Bean
    @LoadBalanced
    WebClient.Builder reactive() {
        return WebClient.builder();
    }
}
