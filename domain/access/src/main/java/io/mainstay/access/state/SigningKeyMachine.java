package io.mainstay.access.state;

import io.mainstay.access.command.SigningKeyCommand;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.SmallMachine;

/// Stores the key that signs login tokens, in `meta`. A reply says whether the command has set it.
public final class SigningKeyMachine extends SmallMachine<SigningKeyCommand, Boolean> {
    private String key = "";
    private volatile String publishedKey = "";

    public SigningKeyMachine() {
        super(MachineId.SIGNING_KEY, SigningKeyCommand.CODEC);
    }

    /// Returns the key, which is empty until the first login. Any thread.
    public String key() {
        return publishedKey;
    }

    @Override
    public Applied<Boolean> apply(long offset, long timeMs, SigningKeyCommand command) {
        boolean isFirst = key.isEmpty();
        if (isFirst) {
            key = command.key();
        }
        return Applied.of(isFirst);
    }

    @Override
    public void publish(long appliedOffset) {
        publishedKey = key;
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        out.text(key);
    }

    @Override
    protected void read(FieldReader in) {
        key = in.text();
    }
}
