package io.mainstay.head.http;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.console.ConsolePage;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadLogin;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.web.FeatureEventLoops;
import io.mainstay.head.web.PublicUrl;
import io.mainstay.head.web.WebServerConfig;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;

/// Adds the admin API and the console to a node.
public final class HttpHeadFactory implements HeadFactory {

    private static final String PUBLIC_URL = "http.public-url";

    private static final HeadPort PORT =
            new HeadPort(
                    "http",
                    8700,
                    "admin API, console, metrics, health",
                    Encryption.WITH_CERTIFICATE);

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT);
    }

    @Override
    public String likelyPortOwner() {
        return "another Mainstay node";
    }

    @Override
    public HeadLogin login() {
        return HeadLogin.WHILE_CLOSED;
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.of(
                        Type.TEXT,
                        PUBLIC_URL,
                        "",
                        "URL of the console behind a reverse proxy, such as https://mainstay.example.org. If set, the port requires credentials from all clients and rejects guest. Empty means no proxy."));
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        try {
            publicUrl(values);
            return List.of();
        } catch (IllegalArgumentException invalid) {
            return List.of(
                    new SettingViolation(PUBLIC_URL, PUBLIC_URL + ": " + invalid.getMessage()));
        }
    }

    private static @Nullable PublicUrl publicUrl(SettingValues values) {
        String text = values.text(PUBLIC_URL);
        return text.isEmpty() ? null : PublicUrl.parse(text);
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        var services = context.services();

        PublicUrl publicUrl = publicUrl(context.settings());
        if (publicUrl != null && !services.get(AccessControl.class).isAuthRequired()) {
            throw new IOException(
                    PUBLIC_URL
                            + " is set, so other machines can reach the console, but no users exist yet. Run 'mainstay user init' once with the same --data, --config and -X options to create the user admin and print its password, then start the node again.");
        }
        Authenticator authenticator = context.authenticator(ClientProtocol.HTTP);
        AdminContext admin =
                new AdminContext(
                        services,
                        context.platform().clock(),
                        context.loopback(),
                        publicUrl,
                        authenticator.policy());
        return HttpHead.start(
                WebServerConfig.of(context, PORT),
                admin,
                ConsoleFiles.load(ConsolePage.ROOT),
                authenticator,
                services.get(FeatureEventLoops.class).of(FeatureEventLoops.Feature.ADMIN));
    }
}
