package io.mainstay.kernel.group;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;

import org.slf4j.LoggerFactory;

/// Suppresses logging while a simulation runs, since its faults are intended and their log lines
/// are noise. Several may be open at a time. A test that reads the log must lock the resource
/// [#LOG] exclusively.
public final class QuietLog implements AutoCloseable {

    public static final String LOG = "the log";

    private static int running;
    private static Level before = Level.INFO;

    public QuietLog() {
        synchronized (QuietLog.class) {
            if (running++ == 0) {
                Logger root = root();
                before = root.getLevel();
                root.setLevel(Level.OFF);
            }
        }
    }

    /// Returns the root logger. The factory returns a substitute while another thread initializes
    /// logging.
    private static Logger root() {
        while (true) {
            if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
                return root;
            }
            Thread.onSpinWait();
        }
    }

    @Override
    public void close() {
        synchronized (QuietLog.class) {
            if (--running == 0) {
                root().setLevel(before);
            }
        }
    }
}
