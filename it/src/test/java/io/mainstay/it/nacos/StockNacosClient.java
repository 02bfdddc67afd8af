package io.mainstay.it.nacos;

import com.fasterxml.jackson.databind.ObjectMapper;

import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A stock `ConfigService`, `NamingService` or `NamingMaintainService`, called by reflection.
public final class StockNacosClient implements AutoCloseable {
    private static final String PACKAGE = "com.alibaba.nacos.";
    private static final long TIMEOUT_MS = 30_000;
    private static final ObjectMapper BEANS = new ObjectMapper();

    private final NacosClientVersion version;
    private final Object service;

    private StockNacosClient(
            NacosClientVersion version, String factory, String servers, String... settings) {
        this.version = version;
        Properties properties = new Properties();
        properties.setProperty("serverAddr", servers);
        for (String setting : settings) {
            String[] pair = setting.split("=", 2);
            properties.setProperty(pair[0], pair[1]);
        }
        invoke(type("client.config.utils.SnapShotSwitch"), "setIsSnapShot", false);
        this.service = invoke(type("api.NacosFactory"), factory, properties);
    }

    /// @param settings `key=value` pairs, such as `namespace=test`
    public static StockNacosClient config(
            NacosClientVersion version, String servers, String... settings) {
        return new StockNacosClient(version, "createConfigService", servers, settings);
    }

    public static StockNacosClient naming(
            NacosClientVersion version, String servers, String... settings) {
        return new StockNacosClient(version, "createNamingService", servers, settings);
    }

    public static StockNacosClient maintain(
            NacosClientVersion version, String servers, String... settings) {
        return new StockNacosClient(version, "createMaintainService", servers, settings);
    }

    public String get(String dataId, String group) {
        return (String) call("getConfig", dataId, group, TIMEOUT_MS);
    }

    public boolean publish(String dataId, String group, String content) {
        return (Boolean) call("publishConfig", dataId, group, content);
    }

    /// Returns the growing list of the contents that a listener receives; `null` for a removal.
    public List<String> listen(String dataId, String group) {
        List<String> received = new CopyOnWriteArrayList<>();
        call(
                "addListener",
                dataId,
                group,
                listener(
                        "api.config.listener.Listener", content -> received.add((String) content)));
        return received;
    }

    /// Returns an `EventListener` for `subscribe`, which reports the properties of each instance.
    public Object instanceListener(Consumer<List<Map<String, Object>>> onChange) {
        return listener(
                "api.naming.listener.EventListener",
                event -> onChange.accept(toMaps(invoke(event, "getInstances"))));
    }

    /// Creates a bean, such as `api.naming.pojo.Instance`.
    public Object bean(String type, Map<String, ?> properties) {
        return BEANS.convertValue(properties, type(type));
    }

    /// Returns the properties of each bean in a list.
    @SuppressWarnings("unchecked")
    public static List<Map<String, Object>> toMaps(Object beans) {
        return BEANS.convertValue(beans, List.class);
    }

    /// Calls the method of the service that fits the arguments.
    ///
    /// @throws IllegalStateException with the client's exception as its cause
    public Object call(String method, Object... arguments) {
        return invoke(service, method, arguments);
    }

    /// Like [#call], for any object of the client, or for a class with a static method.
    public Object invoke(Object target, String name, Object... arguments) {
        Class<?> type = target instanceof Class<?> owner ? owner : target.getClass();
        Method method =
                Stream.of(type.getMethods())
                        .filter(
                                candidate ->
                                        candidate.getName().equals(name)
                                                && accepts(candidate, arguments))
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new AssertionError(
                                                version + " has no fitting method " + name));
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(version.loader());
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException failed) {
            throw new IllegalStateException(failed.getCause());
        } catch (IllegalAccessException e) {
            throw new AssertionError(e);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    private static boolean accepts(Method method, Object[] arguments) {
        MethodType boxed = MethodType.methodType(void.class, method.getParameterTypes()).wrap();
        return boxed.parameterCount() == arguments.length
                && IntStream.range(0, arguments.length)
                        .allMatch(
                                i ->
                                        arguments[i] == null
                                                || boxed.parameterType(i).isInstance(arguments[i]));
    }

    private Object listener(String type, Consumer<Object> onEvent) {
        return Proxy.newProxyInstance(
                version.loader(),
                new Class<?>[] {type(type)},
                (proxy, method, arguments) ->
                        switch (method.getName()) {
                            case "equals" -> proxy == arguments[0];
                            case "hashCode" -> System.identityHashCode(proxy);
                            case "toString" -> type;
                            case "getExecutor" -> null;
                            default -> {
                                onEvent.accept(arguments[0]);
                                yield null;
                            }
                        });
    }

    private Class<?> type(String name) {
        try {
            return version.loader().loadClass(PACKAGE + name);
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }

    /// Even after its shutdown, client 1.x retries a refused long poll for 45 s without a pause,
    /// which would take a core from later tests.
    private void clearServerList() {
        Object value = service;
        try {
            for (String name : List.of("agent", "httpAgent", "serverListMgr", "serverUrls")) {
                Field field = value.getClass().getDeclaredField(name);
                field.setAccessible(true);
                value = field.get(value);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        ((List<?>) value).clear();
    }

    /// Client 1.x takes seconds to stop its threads, so it stops in the background.
    @Override
    public void close() {
        if (version == NacosClientVersion.V1) {
            if (type("api.config.ConfigService").isInstance(service)) {
                clearServerList();
            }
            Thread.ofPlatform().daemon().start(() -> call("shutDown"));
        } else {
            call("shutDown");
        }
    }
}
