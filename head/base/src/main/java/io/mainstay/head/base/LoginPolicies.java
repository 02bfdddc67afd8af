package io.mainstay.head.base;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.NetworkClient;
import io.mainstay.common.Check;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.platform.Clock;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/// Holds the [LoginPolicy] of each protocol of a node. Thread-safe.
public final class LoginPolicies {

    private static final Metric FAILURES =
            Metric.of("mainstay.login.failures", "Logins rejected for invalid credentials");

    private final Map<ClientProtocol, LoginPolicy> policies = new EnumMap<>(ClientProtocol.class);

    /// Also registers the metrics.
    public LoginPolicies(
            SettingValues settings, AccessControl access, Clock clock, MetricRegistry meters) {
        LoginThrottle throttle = new LoginThrottle(clock);
        CertificateName certificateName = TlsSettings.certificateName(settings);
        for (ClientProtocol protocol : ClientProtocol.values()) {
            LongAdder failures = new LongAdder();
            meters.counter(FAILURES.withLabel("listener", protocol.externalName()), failures::sum);
            policies.put(
                    protocol,
                    new LoginPolicy(
                            throttle,
                            failures,
                            certificateName,
                            address -> access.admit(new NetworkClient(protocol, address))));
        }
    }

    LoginPolicy of(ClientProtocol protocol) {
        return Check.present(policies.get(protocol), "No login policy for %s", protocol);
    }
}
