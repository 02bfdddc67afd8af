package io.mainstay.head.config.apollo;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.configuration.api.Documents;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.ClusterListeners;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.config.ConfigListener;
import io.mainstay.head.web.PublicUrl;
import io.mainstay.platform.Clock;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Starts the listener for Apollo's clients.
public final class ApolloHeadFactory implements HeadFactory {
    private static final HeadPort PORT =
            new HeadPort(
                    "apollo",
                    8080,
                    "Apollo's client API",
                    HeadPort.Encryption.WITH_CERTIFICATE,
                    false);
    private static final String URLS = "apollo.advertised-urls";

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT);
    }

    @Override
    public String likelyPortOwner() {
        return "a web application";
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.of(
                        Setting.Type.LIST,
                        URLS,
                        "",
                        "URLs of the apollo listeners of all nodes, such as http://node-1:8080, among which clients fail over. If empty, each node's advertised-host, or else the address that the client used."));
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        try {
            values.list(URLS).forEach(PublicUrl::parse);
            return List.of();
        } catch (IllegalArgumentException invalid) {
            return List.of(new SettingViolation(URLS, URLS + ": " + invalid.getMessage()));
        }
    }

    @Override
    public boolean servesConfiguration() {
        return true;
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        Clock clock = context.platform().clock();
        Documents documents = context.services().get(Documents.class);
        ApolloLongPolls polls = new ApolloLongPolls(documents, clock);
        DocumentNameIndex names =
                new DocumentNameIndex(
                        clock, context.platform().memory().pool(PoolKind.APOLLO_NAMES));
        ApolloCalls calls = new ApolloCalls(serviceUrls(context), polls, clock, names);
        ConfigListener listener =
                new ConfigListener(context, PORT, ClientProtocol.APOLLO, calls::handle, Map.of());
        Runnable tick =
                () -> {
                    polls.tick();
                    names.tick(documents);
                };
        listener.onClose(
                context.platform().threads().every("apollo-polls", Duration.ofSeconds(1), tick)
                        ::close);
        return listener;
    }

    private static ApolloServiceUrls serviceUrls(HeadContext context) {
        List<String> configured = context.settings().list(URLS);
        if (AdvertisedAddress.ofNode(context.settings()) == null) {
            return new ApolloServiceUrls(configured, List::of);
        }
        ClusterListeners cluster = context.services().get(ClusterListeners.class);
        return new ApolloServiceUrls(configured, () -> cluster.listeners(PORT.id()));
    }
}
