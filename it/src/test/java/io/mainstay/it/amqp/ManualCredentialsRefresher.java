package io.mainstay.it.amqp;

import com.rabbitmq.client.impl.CredentialsProvider;
import com.rabbitmq.client.impl.CredentialsRefreshService;

import java.time.Duration;
import java.util.concurrent.Callable;

/// Lets a test trigger `connection.update-secret` on an open connection. Normally a timer in the
/// client triggers it.
final class ManualCredentialsRefresher implements CredentialsProvider, CredentialsRefreshService {
    private final String user;
    private volatile String password;
    private volatile Callable<Boolean> sendUpdate = () -> false;

    ManualCredentialsRefresher(String user, String password) {
        this.user = user;
        this.password = password;
    }

    /// Sends the new password and returns when the broker has responded, whatever the result.
    void update(String fresh) throws Exception {
        password = fresh;
        sendUpdate.call();
    }

    @Override
    public String getUsername() {
        return user;
    }

    @Override
    public String getPassword() {
        return password;
    }

    @Override
    public Duration getTimeBeforeExpiration() {
        return Duration.ofHours(1);
    }

    @Override
    public String register(CredentialsProvider provider, Callable<Boolean> refresh) {
        sendUpdate = refresh;
        return user;
    }

    @Override
    public void unregister(CredentialsProvider provider, String registration) {}

    @Override
    public boolean isApproachingExpiration(Duration left) {
        return false;
    }
}
