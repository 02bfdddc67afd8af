package io.mainstay.head.base;

import io.mainstay.access.api.ExternalLogins;
import io.mainstay.access.api.Principal;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/// The rules for logins to one protocol, beyond the verification of credentials. [ClientLogin]
/// applies them.
///
/// @param throttle shared by all protocols; `null` for none
/// @param failures counts the failed logins
/// @param certificateName the part of a client certificate that names its user; `null` if
///     certificates do not log in
/// @param networks returns the principal that a network rule gives to an address, or `null`
/// @param external `null` if the protocol admits only local users
/// @param rejections remembers the clients that cannot log in; `null` for none
public record LoginPolicy(
        @Nullable LoginThrottle throttle,
        LongAdder failures,
        @Nullable CertificateName certificateName,
        Function<InetAddress, @Nullable Principal> networks,
        @Nullable ExternalLogins external,
        @Nullable RejectedClients rejections) {

    /// Admits only clients with credentials, and delays none.
    public static final LoginPolicy NONE =
            new LoginPolicy(null, new LongAdder(), null, _ -> null, null, null);

    public LoginPolicy withoutCertificates() {
        return new LoginPolicy(throttle, failures, null, networks, external, rejections);
    }

    public LoginPolicy withoutNetworks() {
        return new LoginPolicy(
                throttle, failures, certificateName, _ -> null, external, rejections);
    }
}
