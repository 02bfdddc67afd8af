package io.mainstay.spring;

import io.mainstay.client.lock.LockClient;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/// Configures locks and leader election for Spring Integration. No node is contacted before the
/// first lock is requested.
@AutoConfiguration
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnProperty(name = "mainstay.locks.enabled", matchIfMissing = true)
@EnableConfigurationProperties({MainstayClientProperties.class, MainstayLockProperties.class})
public class MainstayLockAutoConfiguration {

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    LockClient mainstayLockClient(
            MainstayClientProperties client, MainstayLockProperties properties) {
        return LockClient.of(
                properties.getAddresses(), client.credentials(), properties.getSession());
    }

    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    MainstayLockRegistry mainstayLockRegistry(LockClient client) {
        return new MainstayLockRegistry(client);
    }

    /// Notifies the application's candidate when this process gains or loses leadership.
    @Bean
    @ConditionalOnBean(Candidate.class)
    @ConditionalOnMissingBean
    LockRegistryLeaderInitiator mainstayLeaderInitiator(
            MainstayLockRegistry locks, Candidate candidate) {
        return new LockRegistryLeaderInitiator(locks, candidate);
    }
}
