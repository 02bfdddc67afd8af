package io.mainstay.access.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.access.api.LoginTokens;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.SubjectKind;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.access.command.SigningKeyCommand;
import io.mainstay.access.state.SigningKeyMachine;
import io.mainstay.access.view.UserRecord;
import io.mainstay.common.Result;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.platform.Secrets;

import org.jspecify.annotations.Nullable;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Signs login tokens with the cluster's key.
///
/// ```
/// Base64(user) . expiry in Unix ms . Base64(HMAC-SHA256 of both, the user's creation time and password hash)
/// ```
/// The token of an LDAP user is valid while its stored login is.
final class LoginTokenSigner implements LoginTokens {
    private static final String ALGORITHM = "HmacSHA256";
    private static final int KEY_BYTES = 32;
    private static final int MAX_PENDING_BYTES = 1 << 20;
    private static final Pattern TOKEN =
            Pattern.compile("([\\w-]{2,2048})\\.(\\d{1,18})\\.[\\w-]{43}");
    private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

    private final LoginStore users;
    private final SigningKeyMachine keys;
    private final CommandWriter<Boolean> commands;

    LoginTokenSigner(RaftGroup meta, LoginStore users, SigningKeyMachine keys) {
        this.users = users;
        this.keys = keys;
        this.commands = new CommandWriter<>(meta, MachineId.SIGNING_KEY, MAX_PENDING_BYTES);
    }

    @Override
    public void issue(
            String user, long expiresAtMs, Consumer<String> issued, Consumer<String> unavailable) {
        Holder stored = find(user);
        if (stored == null) {
            unavailable.accept("The user was removed");
        } else if (!keys.key().isEmpty()) {
            issued.accept(sign(stored, expiresAtMs));
        } else {
            var command = new SigningKeyCommand(Secrets.text(KEY_BYTES));
            commands.write(
                    EncodedCommand.of(SigningKeyCommand.CODEC, command, false),
                    result -> {
                        switch (result) {
                            case Result.Applied<Boolean> _ ->
                                    issued.accept(sign(stored, expiresAtMs));
                            case Result.Rejected<Boolean> rejected ->
                                    unavailable.accept(rejected.message());
                            case Result.Unknown<Boolean> unknown ->
                                    unavailable.accept(unknown.message());
                        }
                    });
        }
    }

    @Override
    public VerificationResult verify(String token, long nowMs) {
        Matcher parts = TOKEN.matcher(token);
        // No Base64 string has a single character in its last group.
        if (!parts.matches() || parts.group(1).length() % 4 == 1 || keys.key().isEmpty()) {
            return new VerificationResult.Denied();
        }
        Holder user = find(new String(Base64.getUrlDecoder().decode(parts.group(1)), UTF_8));
        long expiresAtMs = Long.parseLong(parts.group(2));
        return user != null
                        && nowMs < expiresAtMs
                        && MessageDigest.isEqual(
                                sign(user, expiresAtMs).getBytes(UTF_8), token.getBytes(UTF_8))
                ? new VerificationResult.Granted(user.principal())
                : new VerificationResult.Denied();
    }

    /// @param stamp signed with the token, which a change therefore revokes
    private record Holder(Principal principal, String stamp) {}

    private @Nullable Holder find(String name) {
        if (users.users().users().get(name) instanceof UserRecord user) {
            return new Holder(user.principal(), user.createdMs() + "." + user.passwordHash());
        }
        return SubjectKind.of(name) == SubjectKind.LDAP
                        && users.principalOf(users.view().logins().get(name))
                                instanceof Principal user
                ? new Holder(user, Long.toString(user.createdMs()))
                : null;
    }

    private String sign(Holder user, long expiresAtMs) {
        String claims =
                BASE64.encodeToString(user.principal().name().getBytes(UTF_8)) + "." + expiresAtMs;
        String signed = claims + "." + user.stamp();
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(keys.key().getBytes(UTF_8), ALGORITHM));
            return claims + "." + BASE64.encodeToString(mac.doFinal(signed.getBytes(UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK lacks the required algorithm " + ALGORITHM, e);
        }
    }
}
