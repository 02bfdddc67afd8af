package io.mainstay.it.rocketmq;

import org.junit.jupiter.api.DynamicTest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/// A major version of `rocketmq-client`. Version 5 is on the class path. Version 4 has a class loader that also loads the package `stock`, so the same code runs with both.
public enum RocketMqClientVersion {
    V4,
    V5;

    private static final Path TARGET = Path.of(System.getProperty("mainstay.root"), "it/target");
    private static final ClassLoader VERSION_4 = new Version4Loader();

    private static final Path HOME = TARGET.resolve("rocketmq-home-" + UUID.randomUUID());

    /// Keeps the clients' files out of the user's home. Call it before the first client is created.
    public static void configureClients() {
        System.setProperty("rocketmq.client.logRoot", HOME.toString());
        System.setProperty("rocketmq.client.localOffsetStoreDir", HOME.toString());
        System.setProperty("rocketmq.client.rebalance.waitInterval", "2000");
        pinVersion(VERSION_4);
        pinVersion(RocketMqClientVersion.class.getClassLoader());
    }

    /// A client reads its own version from a system property, which both versions would share.
    private static void pinVersion(ClassLoader loader) {
        try {
            Field version =
                    loader.loadClass("org.apache.rocketmq.remoting.protocol.RemotingCommand")
                            .getDeclaredField("configVersion");
            version.setAccessible(true);
            version.set(
                    null,
                    loader.loadClass("org.apache.rocketmq.common.MQVersion")
                            .getField("CURRENT_VERSION")
                            .get(null));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Creates an object of the package `stock`. Use it through an interface from outside that package.
    public Object create(Class<?> type, Object... arguments) throws ReflectiveOperationException {
        return (this == V4 ? VERSION_4.loadClass(type.getName()) : type)
                .getConstructors()[0].newInstance(arguments);
    }

    /// Starts each public method of a class on an object of its own, and returns tests that await them. They run concurrently, because they mostly wait for timers.
    public List<DynamicTest> start(
            Class<? extends AutoCloseable> scenarios, String nameServer, Executor threads) {
        List<DynamicTest> tests = new ArrayList<>();
        for (Method method : scenarios.getDeclaredMethods()) {
            if (Modifier.isPublic(method.getModifiers())
                    && method.getName().matches(System.getProperty("mainstay.scenarios", ".*"))) {
                String name = this + "-" + method.getName();
                FutureTask<Object> run =
                        new FutureTask<>(
                                () -> {
                                    try (AutoCloseable scenario =
                                            (AutoCloseable) create(scenarios, nameServer, name)) {
                                        Thread.currentThread()
                                                .setContextClassLoader(
                                                        scenario.getClass().getClassLoader());
                                        return scenario.getClass()
                                                .getMethod(method.getName())
                                                .invoke(scenario);
                                    } catch (InvocationTargetException e) {
                                        throw new AssertionError(
                                                name + ": " + e.getCause(), e.getCause());
                                    }
                                });
                threads.execute(run);
                tests.add(DynamicTest.dynamicTest(name, run::get));
            }
        }
        return tests;
    }

    private static final class Version4Loader extends URLClassLoader {
        Version4Loader() {
            super(
                    new URL[] {
                        RocketMqClientVersion.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                    },
                    RocketMqClientVersion.class.getClassLoader());
            // fastjson generates classes that must see those of the client.
            addURL(
                    com.alibaba
                            .fastjson
                            .JSON
                            .class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation());
            try (Stream<Path> jars = Files.list(TARGET.resolve("rocketmq-4"))) {
                for (Path jar : jars.toList()) {
                    addURL(jar.toUri().toURL());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve)
                throws ClassNotFoundException {
            if (Stream.of(
                            "org.apache.rocketmq.",
                            "com.alibaba.fastjson.",
                            "io.mainstay.it.rocketmq.stock.")
                    .noneMatch(name::startsWith)) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
