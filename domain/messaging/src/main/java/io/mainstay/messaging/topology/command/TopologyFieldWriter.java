package io.mainstay.messaging.topology.command;

import io.mainstay.common.FieldWriter;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;

/// Extends [FieldWriter] with AMQP-encoded field tables, for topology commands and snapshots.
public final class TopologyFieldWriter extends FieldWriter {

    public TopologyFieldWriter(int expectedBytes) {
        super(expectedBytes);
    }

    @Override
    public TopologyFieldWriter number(long value) {
        super.number(value);
        return this;
    }

    @Override
    public TopologyFieldWriter flag(boolean value) {
        super.flag(value);
        return this;
    }

    @Override
    public TopologyFieldWriter text(String value) {
        super.text(value);
        return this;
    }

    public TopologyFieldWriter table(FieldTable table) {
        FieldTableCodec.write(this, table);
        return this;
    }
}
