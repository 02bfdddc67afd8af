package io.mainstay.server.identity;

import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldap.sdk.extensions.StartTLSExtendedRequest;
import com.unboundid.util.ssl.HostNameSSLSocketVerifier;

import io.mainstay.access.api.ExternalIdentity;
import io.mainstay.access.api.IdentityProvider;
import io.mainstay.access.api.ProviderResult;
import io.mainstay.access.api.SubjectKind;
import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.common.setting.SettingValues;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/// Finds a user and its groups in an LDAP directory, and verifies its password with a bind. Each call has
/// its own connection, which always uses TLS.
final class LdapDirectory implements IdentityProvider.Directory {
    private static final int TIMEOUT_MS = 5_000;
    private static final String GROUP_NAME = "cn";
    private static final Pattern FILTER_CHARACTERS = Pattern.compile("[*()\\\\]");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(dn|user)}");
    private static final ProviderResult WRONG_CREDENTIALS = new ProviderResult.Rejected("");

    private final SettingValues values;
    private final OutboundPolicy policy;
    private final SSLContext tls;
    private final ProviderCalls calls;
    private final List<URI> servers;

    /// The index of the server that responded last.
    private volatile int preferred;

    LdapDirectory(
            SettingValues values, OutboundPolicy policy, SSLContext tls, ProviderCalls calls) {
        this.values = values;
        this.policy = policy;
        this.tls = tls;
        this.calls = calls;
        this.servers = values.list(IdentitySettings.URLS).stream().map(URI::create).toList();
    }

    @Override
    public void checkPassword(String name, String password, Consumer<ProviderResult> done) {
        if (password.isEmpty()) {
            // A server would take it for an anonymous bind, and report success.
            done.accept(WRONG_CREDENTIALS);
        } else if (FILTER_CHARACTERS.matcher(name).find()) {
            done.accept(new ProviderResult.Rejected("A user name cannot contain * ( ) or \\"));
        } else {
            calls.submit(
                    () -> call(connection -> find(connection, name, password)),
                    ProviderResult.Unreachable::new,
                    done);
        }
    }

    @Override
    public void recheck(String name, Consumer<ProviderResult> done) {
        calls.recheck(() -> call(connection -> find(connection, name, null)), done);
    }

    /// Checks that the search account can read both bases.
    void probe() {
        calls.probe(
                () ->
                        call(
                                connection -> {
                                    requireEntry(connection, IdentitySettings.USER_BASE);
                                    requireEntry(connection, IdentitySettings.GROUP_BASE);
                                    return true;
                                }));
    }

    private void requireEntry(LDAPConnection connection, String key) throws LDAPException {
        if (connection.getEntry(values.text(key), "1.1") == null) {
            throw new LDAPException(ResultCode.NO_SUCH_OBJECT, key + " was not found");
        }
    }

    /// @param password `null` to skip the bind
    private ProviderResult find(LDAPConnection connection, String name, @Nullable String password)
            throws LDAPException {
        String attribute = values.text(IdentitySettings.USER_ATTRIBUTE);
        List<SearchResultEntry> users =
                search(
                        connection,
                        IdentitySettings.USER_BASE,
                        Filter.createANDFilter(
                                Filter.createEqualityFilter(attribute, name),
                                Filter.create(values.text(IdentitySettings.USER_FILTER))),
                        attribute);
        // The server's matching ignores letter case and spaces, so the name comes from the entry.
        if (users.size() != 1
                || !(users.getFirst().getAttributeValues(attribute) instanceof String[] names)) {
            return WRONG_CREDENTIALS;
        }
        String dn = users.getFirst().getDN();
        String user = Stream.of(names).filter(name::equalsIgnoreCase).findFirst().orElse(null);
        if (user == null) {
            return WRONG_CREDENTIALS;
        }
        List<String> groups = groupsOf(connection, dn, user);
        return password == null || canBind(connection, dn, password)
                ? new ProviderResult.Confirmed(
                        SubjectKind.LDAP.qualify(user), groups, ExternalIdentity.NO_EXPIRY, user)
                : WRONG_CREDENTIALS;
    }

    private List<String> groupsOf(LDAPConnection connection, String dn, String user)
            throws LDAPException {
        String filter =
                PLACEHOLDER
                        .matcher(values.text(IdentitySettings.GROUP_FILTER))
                        .replaceAll(
                                match ->
                                        Matcher.quoteReplacement(
                                                Filter.encodeValue(
                                                        match.group(1).equals("dn") ? dn : user)));
        return search(connection, IdentitySettings.GROUP_BASE, Filter.create(filter), GROUP_NAME)
                .stream()
                .flatMap(group -> Stream.ofNullable(group.getAttributeValues(GROUP_NAME)))
                .flatMap(Stream::of)
                .map(SubjectKind.LDAP::qualify)
                .toList();
    }

    private List<SearchResultEntry> search(
            LDAPConnection connection, String baseKey, Filter filter, String attribute)
            throws LDAPException {
        return connection
                .search(values.text(baseKey), SearchScope.SUB, filter, attribute)
                .getSearchEntries();
    }

    /// Servers report a locked or expired account with various codes.
    private static boolean canBind(LDAPConnection connection, String dn, String password)
            throws LDAPException {
        try {
            connection.bind(dn, password);
            return true;
        } catch (LDAPException refused) {
            ResultCode code = refused.getResultCode();
            if (code.isConnectionUsable() || code.equals(ResultCode.UNWILLING_TO_PERFORM)) {
                return false;
            }
            throw refused;
        }
    }

    private interface Operation<T> {
        T run(LDAPConnection connection) throws LDAPException;
    }

    /// Runs an operation as the search account, on the first server at which it succeeds.
    private <T> T call(Operation<T> operation) throws IOException {
        List<String> failures = new ArrayList<>();
        int first = preferred;
        for (int i = 0; i < servers.size(); i++) {
            int index = (first + i) % servers.size();
            try (LDAPConnection connection = newConnection(servers.get(index))) {
                connect(connection, servers.get(index));
                T result = operation.run(connection);
                preferred = index;
                return result;
            } catch (LDAPException | IOException failure) {
                failures.add(servers.get(index) + ": " + describe(failure));
            }
        }
        throw new IOException(String.join("; ", failures));
    }

    /// The library's messages repeat those of all causes.
    private static String describe(Throwable failure) {
        return failure.getCause() instanceof Throwable cause
                ? describe(cause)
                : Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    private LDAPConnection newConnection(URI server) {
        LDAPConnectionOptions options = new LDAPConnectionOptions();
        options.setUseSynchronousMode(true);
        options.setConnectTimeoutMillis(TIMEOUT_MS);
        options.setResponseTimeoutMillis(TIMEOUT_MS);
        options.setSSLSocketVerifier(new HostNameSSLSocketVerifier(true));
        return new LDAPConnection(
                isStartTls(server)
                        ? null
                        : new TimedSocketFactory(tls.getSocketFactory(), TIMEOUT_MS),
                options);
    }

    private static boolean isStartTls(URI server) {
        return server.getScheme().equals("ldap");
    }

    private void connect(LDAPConnection connection, URI server) throws LDAPException, IOException {
        int port = server.getPort() >= 0 ? server.getPort() : isStartTls(server) ? 389 : 636;
        InetAddress address = InetAddress.getByName(server.getHost());
        Optional<String> rejection = policy.rejectionReason(server.getHost(), address, port, true);
        if (rejection.isPresent()) {
            throw new IOException(rejection.get());
        }
        connection.connect(server.getHost(), address, port, TIMEOUT_MS);
        if (isStartTls(server)) {
            ResultCode code =
                    connection
                            .processExtendedOperation(new StartTLSExtendedRequest(tls))
                            .getResultCode();
            if (!code.equals(ResultCode.SUCCESS)) {
                throw new IOException("StartTLS was refused: " + code.getName());
            }
        }
        String account = values.text(IdentitySettings.BIND_DN);
        if (!account.isEmpty()
                && !canBind(connection, account, values.text(IdentitySettings.BIND_PASSWORD))) {
            throw new IOException("ldap.bind-dn or ldap.bind-password is wrong");
        }
    }
}
