package io.mainstay.spring;

import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Publishes Spring Cloud's `HeartbeatEvent` when the registry changes, as other registries do, so
/// that components such as the gateway's route locator refresh their caches. Changes that arrive
/// while listeners are busy are merged into one event. One event is always published after startup,
/// because a change may arrive before all listeners are registered.
final class HeartbeatEventPublisher
        implements Runnable, ApplicationListener<ContextRefreshedEvent> {
    private final ApplicationContext context;
    private final BackgroundScheduler background;
    private final AtomicLong count = new AtomicLong();
    private final AtomicBoolean pending = new AtomicBoolean();

    HeartbeatEventPublisher(ApplicationContext context, BackgroundScheduler background) {
        this.context = context;
        this.background = background;
    }

    /// Returns immediately, because listeners may look up instances and would then wait for the
    /// thread that reports changes.
    @Override
    public void run() {
        if (pending.compareAndSet(false, true)) {
            background.submit("notification of registry change listeners", this::publish);
        }
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent refreshed) {
        run();
    }

    private void publish() {
        pending.set(false);
        context.publishEvent(new HeartbeatEvent(context, count.incrementAndGet()));
    }
}
