package io.mainstay.example.dubbo;

import org.apache.dubbo.common.URL;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.registry.Registry;
import org.apache.dubbo.registry.RegistryFactory;
import org.apache.dubbo.rpc.model.ApplicationModel;

import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/// Registers a provider with Apache Dubbo's own registry client, or watches the list of providers.
/// Only the server address is specific to Mainstay.
///
/// ```
/// Providers <host:port of ZooKeeper> provide <name>
/// Providers <host:port of ZooKeeper> follow
/// ```
/// `follow` prints one line per change: `providers` and the sorted names. No provider is actually
/// called, because Dubbo cannot listen on loopback only.
public final class Providers {

    private static final String SERVICE = "com.example.Greeter";

    /// These addresses are reserved for documentation, so no host has them.
    private static final String PROVIDER = "dubbo://198.51.100.1:20880/" + SERVICE;

    private static final String CONSUMER = "consumer://198.51.100.2/" + SERVICE;

    private Providers() {}

    public static void main(String[] args) throws InterruptedException {
        // Dubbo's automatic selection of a JSON library fails on JDK 25.
        System.setProperty("dubbo.json-framework.prefer", "fastjson2");
        ApplicationModel application = ApplicationModel.defaultModel();
        application
                .getApplicationConfigManager()
                .setApplication(new ApplicationConfig("greetings"));
        Registry registry =
                application
                        .getExtensionLoader(RegistryFactory.class)
                        .getExtension("zookeeper")
                        .getRegistry(
                                URL.valueOf("zookeeper://" + args[0])
                                        .addParameter("session", 6_000)
                                        .addParameter("file-cache", false)
                                        .setScopeModel(application));
        if (args[1].equals("provide")) {
            registry.register(
                    URL.valueOf(PROVIDER)
                            .addParameter("interface", SERVICE)
                            .addParameter("side", "provider")
                            .addParameter("provider-name", args[2])
                            .setScopeModel(application));
        } else {
            registry.subscribe(
                    URL.valueOf(CONSUMER)
                            .addParameter("interface", SERVICE)
                            .addParameter("side", "consumer")
                            .addParameter("category", "providers")
                            .setScopeModel(application),
                    urls ->
                            System.out.println(
                                    "providers "
                                            + urls.stream()
                                                    .map(url -> url.getParameter("provider-name"))
                                                    .filter(name -> name != null)
                                                    .sorted()
                                                    .collect(Collectors.joining(" "))));
        }
        System.out.println("ready");
        new CountDownLatch(1).await();
    }
}
