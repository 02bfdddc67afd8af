package io.mainstay.head.base;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.ExternalLogins;
import io.mainstay.access.api.NetworkClient;
import io.mainstay.common.Check;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.NodeServices;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.platform.Clock;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/// Holds the [LoginPolicy] of each protocol of a node. Thread-safe.
public final class LoginPolicies {

    private static final Metric FAILURES =
            Metric.of("mainstay.login.failures", "Logins rejected for invalid credentials");

    /// Their clients sign requests, or send passwords that are meant only for ACLs.
    private static final Set<ClientProtocol> LOCAL_USERS_ONLY =
            Set.of(ClientProtocol.ZOOKEEPER, ClientProtocol.ROCKETMQ, ClientProtocol.APOLLO);

    private final Map<ClientProtocol, LoginPolicy> policies = new EnumMap<>(ClientProtocol.class);

    /// Also registers the metrics and the health check.
    public LoginPolicies(
            SettingValues settings, NodeServices services, Clock clock, MetricRegistry meters) {
        AccessControl access = services.get(AccessControl.class);
        ExternalLogins external = services.get(ExternalLogins.class);
        List<RejectedClients> rejections = new ArrayList<>();
        LoginThrottle throttle = new LoginThrottle(clock);
        CertificateName certificateName = TlsSettings.certificateName(settings);
        for (ClientProtocol protocol : ClientProtocol.values()) {
            LongAdder failures = new LongAdder();
            meters.counter(FAILURES.withLabel("listener", protocol.externalName()), failures::sum);
            RejectedClients rejected = new RejectedClients(protocol.externalName(), clock);
            rejections.add(rejected);
            policies.put(
                    protocol,
                    new LoginPolicy(
                            throttle,
                            failures,
                            certificateName,
                            address -> access.admit(new NetworkClient(protocol, address)),
                            LOCAL_USERS_ONLY.contains(protocol) ? null : external,
                            rejected));
        }
        services.get(HealthChecks.class)
                .addNodeCheck(
                        "logins-failing",
                        "Clients cannot log in",
                        "Give them valid credentials. Until then, 'mainstay access open LISTENER --network CIDR' admits those that send none.",
                        () ->
                                rejections.stream()
                                        .flatMap(each -> each.describe().stream())
                                        .toList());
    }

    LoginPolicy of(ClientProtocol protocol) {
        return Check.present(policies.get(protocol), "No login policy for %s", protocol);
    }
}
