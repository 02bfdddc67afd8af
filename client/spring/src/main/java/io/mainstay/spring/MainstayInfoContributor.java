package io.mainstay.spring;

import io.mainstay.client.MainstayClient;
import io.mainstay.client.ServiceView;

import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// Contributes `mainstay` to `/actuator/info`: the connection state and a summary of each
/// subscribed service's instances, as the client last received them.
public final class MainstayInfoContributor implements InfoContributor {
    private final MainstayClient client;

    MainstayInfoContributor(MainstayClient client) {
        this.client = client;
    }

    @Override
    public void contribute(Info.Builder builder) {
        Map<String, Object> services = new TreeMap<>();
        for (ServiceView view : client.views()) {
            Map<String, Object> service = new LinkedHashMap<>();
            service.put("instances", view.instances().size());
            service.put("up", view.up().size());
            service.put("freshness", view.freshness().name());
            service.put("revision", view.revision());
            services.put(view.service(), service);
        }
        Map<String, Object> all = new LinkedHashMap<>(ConnectionReport.of(client).details());
        all.put("services", services);
        builder.withDetail("mainstay", all);
    }
}
