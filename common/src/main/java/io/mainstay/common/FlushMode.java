package io.mainstay.common;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;

import java.util.List;

/// The flush modes of topics and queues, which decide whether a message is acknowledged after or
/// before it is synced.
public final class FlushMode {

    public static final String SYNC = "sync";
    public static final String ASYNC = "async";

    public static final Setting DEFAULT =
            Setting.choice(
                    "journal.default-flush-mode",
                    SYNC,
                    List.of(SYNC, ASYNC),
                    "Flush mode of the new topics and queues that allow both and choose none. With async, messages are acknowledged before they are synced, and a power failure can lose the latest ones. Set it on every node.");

    private FlushMode() {}

    public static boolean isAsyncByDefault(SettingValues settings) {
        return settings.text(DEFAULT.key()).equals(ASYNC);
    }
}
