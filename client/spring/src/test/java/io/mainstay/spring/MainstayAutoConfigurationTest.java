package io.mainstay.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.MainstayClient;

import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Tests which beans exist and what the properties do, in contexts without a web server or a node.
class MainstayAutoConfigurationTest {
    private final ApplicationContextRunner application =
            new ApplicationContextRunner()
                    .withPropertyValues(
                            "spring.application.name=orders",
                            // Nothing listens on this port.
                            "mainstay.client.addresses=127.0.0.1:1",
                            "mainstay.discovery.first-view-timeout=50ms")
                    .withConfiguration(
                            AutoConfigurations.of(
                                    UtilAutoConfiguration.class,
                                    MainstayClientAutoConfiguration.class,
                                    MainstayDiscoveryAutoConfiguration.class,
                                    MainstayRegistrationAutoConfiguration.class,
                                    MainstayLoadBalancerAutoConfiguration.class,
                                    MainstayInfoAutoConfiguration.class));

    @Test
    void discoveryWorksWithoutNode() {
        application.run(
                context -> {
                    assertThat(context).hasNotFailed();
                    DiscoveryClient blocking = context.getBean(DiscoveryClient.class);
                    assertThat(blocking.getInstances("payment")).isEmpty();
                    assertThat(blocking.getServices()).isEmpty();
                    ReactiveDiscoveryClient reactive =
                            context.getBean(ReactiveDiscoveryClient.class);
                    assertThat(reactive.getInstances("stock").collectList().block()).isEmpty();
                    assertThat(ConnectionReport.of(context.getBean(MainstayClient.class)).status())
                            .isEqualTo("UNKNOWN");
                });
    }

    @Test
    void springIntegrationEnablesLocksAndLeaderElection() {
        application
                .withConfiguration(AutoConfigurations.of(MainstayLockAutoConfiguration.class))
                .run(
                        context ->
                                assertThat(context)
                                        .hasSingleBean(LockRegistry.class)
                                        .doesNotHaveBean(LockRegistryLeaderInitiator.class));
        application
                .withConfiguration(AutoConfigurations.of(MainstayLockAutoConfiguration.class))
                .withBean(Candidate.class, DefaultCandidate::new)
                .run(
                        context ->
                                assertThat(context)
                                        .hasSingleBean(LockRegistryLeaderInitiator.class));
    }

    /// Changes during startup may precede the registration of listeners like this one.
    @Test
    void heartbeatEventIsPublishedAfterStartup() {
        application
                .withUserConfiguration(Listener.class)
                .run(
                        context ->
                                assertThat(
                                                context.getBean(Listener.class)
                                                        .events
                                                        .await(60, TimeUnit.SECONDS))
                                        .isTrue());
    }

    @Configuration(proxyBeanMethods = false)
    static class Listener {
        final CountDownLatch events = new CountDownLatch(1);

        @EventListener(HeartbeatEvent.class)
        public void changed() {
            events.countDown();
        }
    }

    @Test
    void withoutWebServerNothingIsRegisteredUnlessPortIsSet() {
        application.run(
                context ->
                        assertThat(context.getBean(MainstayAutoRegistration.class).isRunning())
                                .isFalse());
        application
                .withPropertyValues("mainstay.discovery.port=80")
                .run(
                        context ->
                                assertThat(
                                                context.getBean(MainstayAutoRegistration.class)
                                                        .isRunning())
                                        .isTrue());
    }

    @Test
    void onePropertySwitchesEverythingOff() {
        for (String property :
                new String[] {"mainstay.discovery.enabled", "spring.cloud.discovery.enabled"}) {
            application
                    .withPropertyValues(property + "=false")
                    .run(
                            context ->
                                    assertThat(context)
                                            .hasNotFailed()
                                            .doesNotHaveBean(MainstayClient.class)
                                            .doesNotHaveBean(DiscoveryClient.class));
        }
    }

    @Test
    void registrationCanBeDisabledSeparately() {
        for (String property :
                new String[] {
                    "mainstay.discovery.register",
                    "spring.cloud.service-registry.auto-registration.enabled"
                }) {
            application
                    .withPropertyValues(property + "=false")
                    .run(
                            context ->
                                    assertThat(context)
                                            .hasSingleBean(DiscoveryClient.class)
                                            .doesNotHaveBean(MainstayAutoRegistration.class));
        }
    }

    @Test
    void propertiesReachTheClient() {
        application
                .withPropertyValues(
                        "mainstay.client.addresses=a:1,b:2",
                        "mainstay.client.namespace=shop",
                        "mainstay.client.token=secret",
                        "mainstay.client.lease=7s",
                        "mainstay.discovery.register=false")
                .run(
                        context -> {
                            ClientOptions options = context.getBean(ClientOptions.class);
                            assertThat(options.addresses()).containsExactly("a:1", "b:2");
                            assertThat(options.namespace()).isEqualTo("shop");
                            assertThat(options.credentials().header()).isEqualTo("Bearer secret");
                            assertThat(options.lease()).hasSeconds(7);
                            assertThat(options.description()).isEqualTo("orders");
                        });
    }

    @Test
    void invalidCredentialPropertiesAreExplained() {
        application
                .withPropertyValues("mainstay.client.username=me")
                .run(
                        context ->
                                assertThat(context)
                                        .getFailure()
                                        .rootCause()
                                        .hasMessageContaining("mainstay.client.password"));
        application
                .withPropertyValues("mainstay.client.username=me", "mainstay.client.token=x")
                .run(
                        context ->
                                assertThat(context)
                                        .getFailure()
                                        .rootCause()
                                        .hasMessageContaining("both set"));
    }

    @Test
    void heartbeatIsConfigurable() {
        assertHeartbeatMs(1_000);
        assertHeartbeatMs(300, "mainstay.client.heartbeat=300ms");
    }

    @Test
    void removedPropertyIsRejectedByName() {
        application
                .withPropertyValues("mainstay.client.beat=400ms")
                .run(
                        context ->
                                assertThat(context)
                                        .getFailure()
                                        .rootCause()
                                        .hasMessageContaining("mainstay.client.heartbeat"));
    }

    private void assertHeartbeatMs(long expected, String... properties) {
        application
                .withPropertyValues(properties)
                .run(
                        context ->
                                assertThat(
                                                context.getBean(MainstayClientProperties.class)
                                                        .options()
                                                        .build()
                                                        .beat())
                                        .hasMillis(expected));
    }

    @Test
    void lookupBeyondTheLimitOfServiceNamesFails() {
        application.run(
                context -> {
                    ServiceViews views = context.getBean(ServiceViews.class);
                    for (int i = 0; i < 1_000; i++) {
                        views.view("service-" + i);
                    }
                    DiscoveryClient client = context.getBean(DiscoveryClient.class);
                    assertThatThrownBy(() -> client.getInstances("further"))
                            .hasMessageContaining("at most 1000");
                    assertThat(client.getInstances("service-0")).isEmpty();
                });
    }
}
