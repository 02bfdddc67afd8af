package io.mainstay.it.transactions;

import io.mainstay.it.ExamplePaths;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// dtm's Java client. It has its own class loader, because it brings an old Nacos client.
public final class StockDtmClient implements AutoCloseable {

    /// The URLs of a saga's step.
    public record Step(String action, String compensation) {}

    private final URLClassLoader loader;

    public StockDtmClient() throws IOException {
        List<URL> urls = new ArrayList<>();
        try (DirectoryStream<Path> jars =
                Files.newDirectoryStream(ExamplePaths.dtm().resolve("lib"))) {
            for (Path jar : jars) {
                urls.add(jar.toUri().toURL());
            }
        }
        loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /// Returns once the server has accepted the saga.
    ///
    /// @param address the host and port of dtm's HTTP API
    public void submitSaga(String address, String gid, List<Step> steps)
            throws IOException, ReflectiveOperationException {
        Class<?> clientType = loader.loadClass("pub.dtm.client.DtmClient");
        Object client = clientType.getConstructor(String.class).newInstance(address);
        Object saga = clientType.getMethod("newSaga", String.class).invoke(client, gid);
        Class<?> sagaType = saga.getClass();
        for (Step step : steps) {
            sagaType.getMethod("add", String.class, String.class, Object.class)
                    .invoke(saga, step.action, step.compensation, Map.of());
        }
        try {
            sagaType.getMethod("submit").invoke(saga);
        } catch (InvocationTargetException e) {
            throw new IOException(e.getCause());
        }
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
