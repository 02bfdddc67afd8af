package io.mainstay.head.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.UserInfo;
import io.mainstay.platform.real.RealPlatform;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

class LegacyManagementUsersTest {

    private static UserInfo user(String name, Role role, String... tags) {
        return new UserInfo(name, role, List.of(), List.of(tags), List.of(), 0, 0, "default");
    }

    @Test
    void theFileNamesTheViewersUntilTheyAreChanged(@TempDir Path directory) throws Exception {
        List<UserInfo> users =
                new CopyOnWriteArrayList<>(
                        List.of(
                                user("old", Role.VIEWER, "management"),
                                user("new", Role.CLIENT, "management"),
                                user("monitor", Role.VIEWER, "management", "monitoring"),
                                user("viewer", Role.VIEWER)));
        List<Runnable> listeners = new ArrayList<>();
        AccessControl access =
                (AccessControl)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {AccessControl.class},
                                (_, method, arguments) ->
                                        method.getName().equals("users")
                                                ? users
                                                : listeners.add((Runnable) arguments[0]));
        Path file = directory.resolve(LegacyManagementUsers.FILE);

        LegacyManagementUsers.watch(access, RealPlatform.at(directory));
        assertThat(file).hasContent("old\nmonitor");

        users.set(0, user("old", Role.CLIENT));
        users.set(2, user("monitor", Role.MONITOR));
        listeners.forEach(Runnable::run);
        await().atMost(Duration.ofMinutes(1)).until(() -> !Files.exists(file));
    }
}
