package io.mainstay.kv.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kv.api.KvStoreId;

/// A command of the key-value state machine.
@Encoded
@Since(FormatLevel.V0_4)
public sealed interface KvCommand {

    FieldCodec<KvCommand> CODEC = FieldCodec.of(KvCommand.class);

    @Tag(1)
    record Write(KvStoreId store, KvLimits limits, KvChange change) implements KvCommand {}

    /// Drops the history above its limit, and the lock delays that have passed.
    @Tag(2)
    record Trim(KvLimits limits) implements KvCommand {}

    /// Raises all revisions above those that a restore has lost, and drops the history.
    @Tag(3)
    record SkipRevisions() implements KvCommand {}

    /// Drops the history of a namespace's empty stores. Their revisions continue.
    @Tag(4)
    record RemoveNamespace(String namespace) implements KvCommand {}

    /// Forgets an empty store of a deleted namespace. A new one starts at the base revision.
    @Tag(5)
    @Since(FormatLevel.V0_5)
    record DropStore(KvStoreId store) implements KvCommand {}
}
