package io.mainstay.messaging.topology.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.StoredInput;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;

import java.nio.ByteBuffer;

/// Reads what [TopologyFieldWriter] wrote.
public final class TopologyFieldReader extends FieldReader {

    public TopologyFieldReader(ByteBuffer buffer) {
        super(buffer);
    }

    public TopologyFieldReader(StoredInput input) {
        super(input);
    }

    /// Reads the size of a list whose elements take at least one byte each.
    public int count() {
        return count(1);
    }

    public FieldTable table() {
        return FieldTableCodec.read(this);
    }
}
