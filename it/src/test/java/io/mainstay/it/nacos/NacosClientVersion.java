package io.mainstay.it.nacos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// A major version of `nacos-client`. Each has its own class loader, so that all run in the test's JVM.
///
/// Clients answer from local snapshots when a server fails, which would hide a broken node. Their files
/// therefore go to an empty directory, and configuration snapshots are off.
public enum NacosClientVersion {
    V1,
    V2,
    V3;

    private static final Path JARS =
            Path.of(System.getProperty("mainstay.root"), "it/target/nacos-clients");
    private static final Map<NacosClientVersion, ClassLoader> LOADERS = new ConcurrentHashMap<>();

    static {
        String home = JARS.resolveSibling("nacos-home-" + UUID.randomUUID()).toString();
        System.setProperty("JM.SNAPSHOT.PATH", home);
        System.setProperty("JM.LOG.PATH", home);
        System.setProperty("com.alibaba.nacos.naming.cache.dir", home);
        System.setProperty("nacos.logging.default.config.enabled", "false");
        System.setProperty("com.alibaba.nacos.client.local.ip", "127.0.0.1");
        System.setProperty("com.alibaba.nacos.client.naming.local.ip", "127.0.0.1");
        // By default, a client sends only five requests a second for each document.
        System.setProperty("limitTime", "100000");
    }

    ClassLoader loader() {
        return LOADERS.computeIfAbsent(this, NacosClientVersion::createLoader);
    }

    private ClassLoader createLoader() {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(JARS)) {
            for (Path jar : files.toList()) {
                String file = jar.getFileName().toString();
                if (!file.startsWith("nacos-") || file.contains("-" + name().substring(1) + ".")) {
                    jars.add(jar.toUri().toURL());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new URLClassLoader(jars.toArray(URL[]::new), new SharedLibraries());
    }

    /// The test's class path, without any Nacos jar, and without Logback, which clients would reconfigure.
    private static final class SharedLibraries extends ClassLoader {
        SharedLibraries() {
            super(NacosClientVersion.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("com.alibaba.nacos.") || name.startsWith("ch.qos.logback.")) {
                throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
        }

        @Override
        public URL getResource(String name) {
            return null;
        }

        @Override
        public Enumeration<URL> getResources(String name) {
            return Collections.emptyEnumeration();
        }
    }
}
