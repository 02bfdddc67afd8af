package io.mainstay.head.gateway;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.ResourceLeakDetector.Level;

import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Makes Netty's leak detector track every buffer until this is closed.
final class BufferLeakDetector implements AutoCloseable {

    private static final int MAX_TRIES = 200;
    private static final AtomicLong DELIBERATE_LEAKS = new AtomicLong();

    private final Level before = ResourceLeakDetector.getLevel();
    private final Logger log = (Logger) LoggerFactory.getLogger(ResourceLeakDetector.class);
    private final ListAppender<ILoggingEvent> reports = new ListAppender<>();

    BufferLeakDetector() {
        ResourceLeakDetector.setLevel(Level.PARANOID);
        reports.start();
        log.addAppender(reports);
    }

    /// Returns the buffers that were never released, with their access records. Leaks one buffer
    /// deliberately: once that one is reported, all earlier leaks are too.
    List<String> findLeaks() {
        for (int i = 0; i < MAX_TRIES && texts(true).isEmpty(); i++) {
            leakOneBuffer();
            System.gc();
            // The detector reports leaks when the next buffer is allocated.
            PooledByteBufAllocator.DEFAULT.buffer(1).release();
        }
        if (texts(true).isEmpty()) {
            throw new AssertionError("the detector did not report a deliberate leak");
        }
        return texts(false);
    }

    /// Gives each leak a unique hint, since the detector reports identical leaks only once.
    private static void leakOneBuffer() {
        PooledByteBufAllocator.DEFAULT
                .buffer(1)
                .touch("the " + DELIBERATE_LEAKS.incrementAndGet() + "th");
    }

    private List<String> texts(boolean deliberate) {
        return List.copyOf(reports.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(text -> text.contains("LEAK"))
                .filter(text -> text.contains("leakOneBuffer") == deliberate)
                .toList();
    }

    @Override
    public void close() {
        log.detachAppender(reports);
        ResourceLeakDetector.setLevel(before);
    }
}
