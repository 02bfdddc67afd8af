package io.mainstay.keyspace.rules;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.KeyspaceEvent;
import io.mainstay.keyspace.api.NotifyFlags;
import io.mainstay.keyspace.view.Database;
import io.mainstay.keyspace.view.FunctionLibrary;
import io.mainstay.keyspace.view.HashValue;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.KeyUsage;
import io.mainstay.keyspace.view.Keyspace;
import io.mainstay.keyspace.view.ListValue;
import io.mainstay.keyspace.view.NamespaceData;
import io.mainstay.keyspace.view.RemovalVersions;
import io.mainstay.keyspace.view.ReturnableIndex;
import io.mainstay.keyspace.view.ScriptCache;
import io.mainstay.keyspace.view.SetValue;
import io.mainstay.keyspace.view.SortedSetValue;
import io.mainstay.keyspace.view.StreamValue;
import io.mainstay.keyspace.view.StringValue;
import io.mainstay.keyspace.view.Value;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/// Reads and changes the keys of one namespace at one instant, and collects the resulting events.
/// It removes an expired key when it meets one. The keyspace that it started from is not modified.
///
/// Confined to one thread.
public abstract sealed class KeyspaceEditor permits Execution {

    /// The state to return to when a command fails.
    record Savepoint(
            NamespaceData data,
            RemovalVersions removals,
            long version,
            long digest,
            int database,
            int eventCount,
            int expiredKeys,
            ReturnableIndex returnable) {}

    private final Keyspace base;
    private final NamespaceData baseData;
    private final String namespace;
    private final long timeMs;
    private final Budget budget;
    private final List<KeyspaceEvent> events = new ArrayList<>();
    private final ReturnableEditor returnable = new ReturnableEditor(this);

    private NamespaceData data;
    private RemovalVersions removals;
    private long version;
    private long digest;
    private int database;
    private long latestExpiredDeadlineMs;
    private int expiredKeys;
    private IntFunction<EvictionPolicy> policies = _ -> EvictionPolicy.NOEVICTION;
    private @Nullable List<byte[]> changedKeys;

    // A command usually looks its key up and then writes it.
    private byte @Nullable [] lastHashed;
    private int lastHash;

    KeyspaceEditor(Keyspace keyspace, String namespace, int database, long timeMs, Budget budget) {
        this.base = keyspace;
        this.baseData = keyspace.namespace(namespace);
        this.namespace = namespace;
        this.database = database;
        this.timeMs = timeMs;
        this.budget = budget;
        this.data = baseData;
        this.removals = keyspace.removals();
        this.version = keyspace.version();
        this.digest = keyspace.digest();
    }

    /// Returns the resulting keyspace, which is the original instance if nothing changed.
    public Keyspace keyspace() {
        if (data == baseData) {
            return base;
        }
        long usedBytes = usedBytes();
        return new Keyspace(
                base.hasher(),
                base.namespaces().with(namespace, data),
                removals,
                version,
                usedBytes,
                mix(mix(digest + version) + usedBytes));
    }

    public List<KeyspaceEvent> events() {
        return events;
    }

    public ReturnableEditor returnable() {
        return returnable;
    }

    public long timeMs() {
        return timeMs;
    }

    public Budget budget() {
        return budget;
    }

    /// Returns the latest deadline among the expired keys that were met, or 0. A read whose result
    /// depends on a deadline that the log has not passed yet must go through the log.
    public long latestExpiredDeadlineMs() {
        return latestExpiredDeadlineMs;
    }

    public int expiredKeys() {
        return expiredKeys;
    }

    public int database() {
        return database;
    }

    public void select(int index) {
        database = index;
    }

    public Database selected() {
        return data.database(database);
    }

    public ScriptCache scripts() {
        return data.scripts();
    }

    public void setScripts(ScriptCache scripts) {
        if (!scripts.equals(data.scripts())) {
            data = data.withScripts(scripts);
        }
    }

    public CountedTree<FunctionLibrary> libraries() {
        return data.libraries();
    }

    public void setLibraries(CountedTree<FunctionLibrary> libraries) {
        data = data.withLibraries(libraries);
    }

    public String namespace() {
        return namespace;
    }

    /// @param byDatabase the eviction policies of the namespace
    public void setPolicies(IntFunction<EvictionPolicy> byDatabase) {
        policies = byDatabase;
    }

    public EvictionPolicy policy() {
        return policies.apply(database);
    }

    /// Starts to collect [#changedKeys], which has no effect on results.
    public void collectChangedKeys() {
        changedKeys = new ArrayList<>();
    }

    /// Returns the keys that were written or removed, including undone changes; null unless collected.
    public @Nullable List<byte[]> changedKeys() {
        return changedKeys;
    }

    /// Returns the resulting version of the keyspace, or 0 if no key has changed.
    public long changedVersion() {
        return version == base.version() ? 0 : version;
    }

    /// Counts reads of the selected database's keys with this hash, unless this editor has written them.
    public void recordReads(int keyHash, int count) {
        for (KeyEntry entry : selected().entries().scan(keyHash, 1).elements()) {
            if (entry.hash() == keyHash && entry.version() <= base.version()) {
                setUsage(entry, usageAfter(entry.usage(), keyHash, count));
            }
        }
    }

    private int usageAfter(int usage, int keyHash, int count) {
        return policy().tracksUsage()
                ? KeyUsage.after(usage, count, timeMs, mix(digest + timeMs + keyHash))
                : 0;
    }

    /// @param entry a current one
    public void setUsage(KeyEntry entry, int usage) {
        if (usage != entry.usage()) {
            setSelected(selected().with(entry, entry.with(entry.value(), usage)));
        }
    }

    private void onChanged(byte[] key) {
        if (changedKeys != null) {
            changedKeys.add(key);
        }
    }

    public void setNotifyFlags(int flags) {
        data = data.withNotifyFlags(flags);
    }

    public int hash(byte[] key) {
        return key == lastHashed ? lastHash : base.hasher().hash(key);
    }

    /// Returns a key of the selected database, unless it is absent or expired.
    public @Nullable KeyEntry entry(byte[] key) {
        lastHash = hash(key);
        lastHashed = key;
        KeyEntry entry = selected().entries().get(key, lastHash);
        if (entry != null && isExpired(entry)) {
            expire(entry);
            return null;
        }
        return entry;
    }

    /// Returns whether an entry is expired, and records that the result depends on it.
    public boolean isExpired(KeyEntry entry) {
        if (!entry.isExpired(timeMs)) {
            return false;
        }
        latestExpiredDeadlineMs = Math.max(latestExpiredDeadlineMs, entry.deadlineMs());
        return true;
    }

    /// Returns a key's value, or null if it is absent. Fails with `WRONGTYPE` for another type.
    public <V extends Value> @Nullable V find(byte[] key, Class<V> type) {
        KeyEntry entry = entry(key);
        Value value = entry == null ? null : entry.value();
        if (value != null && !type.isInstance(value)) {
            throw CommandException.wrongType();
        }
        return type.cast(value);
    }

    /// Like [#find], but returns `empty` for an absent key.
    @SuppressWarnings("unchecked") // all types of values are final
    public <V extends Value> V get(byte[] key, V empty) {
        V value = find(key, (Class<V>) empty.getClass());
        return value == null ? empty : value;
    }

    /// Replaces a key's value and deadline.
    public void put(byte[] key, Value value, long deadlineMs) {
        returnable.discard(key);
        putDeadline(key, value, deadlineMs);
    }

    /// Like [#put], for a value that stays the same.
    public void putDeadline(byte[] key, Value value, long deadlineMs) {
        write(entry(key), key, value, deadlineMs);
    }

    /// Changes a key's value, keeps its deadline, and notifies `event` in the value's class. An
    /// empty collection deletes the key.
    public void update(byte[] key, Value value, String event) {
        KeyEntry old = entry(key);
        if (value.size() > 0 || value.mayBeEmpty()) {
            write(old, key, value, old == null ? KeyEntry.NO_DEADLINE : old.deadlineMs());
            notify(eventClass(value), event, key);
        } else if (old != null) {
            notify(eventClass(value), event, key);
            deleteEntry(key);
        }
    }

    /// Replaces a key with the result of a command such as SINTERSTORE, or deletes it if the result
    /// is empty.
    public void store(byte[] key, Value value, String event) {
        if (value.size() == 0) {
            delete(key);
        } else {
            put(key, value, KeyEntry.NO_DEADLINE);
            notify(eventClass(value), event, key);
        }
    }

    /// Changes the consumer groups of an existing stream. As in Redis, WATCH does not see this, and
    /// no blocked command is woken.
    public void updateGroups(byte[] key, StreamValue stream) {
        KeyEntry old = Objects.requireNonNull(entry(key));
        budget.chargeWrites(1);
        version++;
        setSelected(selected().with(old, old.with(stream, old.usage())));
    }

    private void write(@Nullable KeyEntry old, byte[] key, Value value, long deadlineMs) {
        budget.chargeWrites(1);
        // The index of deadlines shares the old entry's array.
        byte[] storedKey = old == null ? key : old.key();
        int keyHash = hash(key);
        KeyEntry entry =
                new KeyEntry(
                        storedKey,
                        keyHash,
                        value,
                        deadlineMs,
                        ++version,
                        usageAfter(old == null ? 0 : old.usage(), keyHash, 1));
        entry.onLocalUse(timeMs);
        setSelected(selected().with(old, entry));
        onChanged(storedKey);
        addToDigest(deadlineMs + hash(key));
        if (old == null) {
            notify(NotifyFlags.NEW, "new", key);
        }
        if (value instanceof ListValue
                || value instanceof SortedSetValue
                || value instanceof StreamValue
                || (old != null && old.value() instanceof StreamValue)) {
            signalReady(key);
        }
    }

    /// Removes a key, notifies `del`, and returns whether the key existed.
    public boolean delete(byte[] key) {
        returnable.discard(key);
        return deleteEntry(key);
    }

    private boolean deleteEntry(byte[] key) {
        KeyEntry entry = entry(key);
        if (entry != null) {
            budget.chargeWrites(1);
            remove(entry);
            notify(NotifyFlags.GENERIC, "del", key);
        }
        return entry != null;
    }

    /// Removes a current entry without a notification.
    public void remove(KeyEntry entry) {
        setSelected(selected().without(entry));
        onChanged(entry.key());
        removals =
                removals.with(
                        RemovalVersions.bucketOf(namespace, database, entry.hash()), ++version);
        addToDigest(entry.hash());
        if (entry.value() instanceof StreamValue) {
            signalReady(entry.key());
        }
    }

    public void flush(int index) {
        replaceDatabase(index, Database.EMPTY);
    }

    public void swap(int first, int second) {
        Database old = data.database(first);
        if (first != second) {
            replaceDatabase(first, data.database(second));
            replaceDatabase(second, old);
        }
    }

    private void replaceDatabase(int index, Database content) {
        returnable.discardDatabase(index);
        if (content.size() > 0 || data.database(index).size() > 0) {
            budget.chargeWrites(1);
            data = data.withDatabase(index, content.withReplacedVersion(++version));
            events.add(new KeyspaceEvent.DatabaseReplaced(namespace, index));
        }
    }

    /// Removes up to `max` expired keys of the selected database, and returns their number. Stops
    /// early after 4 MiB of key names, which bounds the size of the notifications.
    public int expireDue(int max) {
        int count = 0;
        long bytes = 0;
        while (count < max && bytes < (4 << 20) && selected().nextDeadlineMs() < timeMs) {
            KeyEntry entry = selected().expiringAt(0);
            expire(entry);
            bytes += entry.key().length;
            count++;
        }
        return count;
    }

    private void expire(KeyEntry entry) {
        remove(entry);
        expiredKeys++;
        notify(NotifyFlags.EXPIRED, "expired", entry.key());
    }

    /// Evicts a key of the selected database, unless it has been written since it was chosen.
    public boolean evict(byte[] key, long expectedVersion) {
        KeyEntry entry = entry(key);
        if (entry == null || entry.version() != expectedVersion) {
            return false;
        }
        remove(entry);
        notify(NotifyFlags.EVICTED, "evicted", key);
        return true;
    }

    /// Returns a token for [#isModifiedSince]: the keyspace's version, and in the lowest bit
    /// whether the key exists. Changes nothing.
    public long watch(int index, byte[] key) {
        KeyEntry entry = data.database(index).entries().get(key, hash(key));
        return (version << 1) | (entry == null || isExpired(entry) ? 0 : 1);
    }

    /// Returns whether a key may have been written, removed or expired since it was watched.
    public boolean isModifiedSince(int index, byte[] key, long token) {
        long watchedVersion = token >>> 1;
        boolean existed = (token & 1) != 0;
        int hash = hash(key);
        KeyEntry entry = data.database(index).entries().get(key, hash);
        if (data.database(index).replacedVersion() > watchedVersion) {
            return true;
        }
        if (entry != null) {
            return entry.version() > watchedVersion || existed == isExpired(entry);
        }
        return existed
                || removals.get(RemovalVersions.bucketOf(namespace, index, hash)) > watchedVersion;
    }

    /// Wakes the commands that are blocked on a key.
    public void signalReady(byte[] key) {
        KeyspaceEvent event = new KeyspaceEvent.KeyReady(namespace, database, new Bytes(key));
        if (events.isEmpty() || !events.getLast().equals(event)) {
            events.add(event);
        }
    }

    public void publish(byte[] channel, byte[] payload, boolean isSharded) {
        events.add(
                new KeyspaceEvent.Message(
                        namespace, new Bytes(channel), new Bytes(payload), isSharded));
    }

    /// Publishes a keyspace notification, if its class of [NotifyFlags] is enabled.
    public void notify(int eventClass, String event, byte[] key) {
        int flags = data.notifyFlags();
        if ((flags & eventClass) == 0) {
            return;
        }
        // Expiry and eviction also run outside of commands, where nothing may fail.
        if (eventClass != NotifyFlags.EXPIRED && eventClass != NotifyFlags.EVICTED) {
            budget.chargeWrites(2);
            budget.chargeCopy(key.length);
        }
        if ((flags & NotifyFlags.KEYSPACE) != 0) {
            publish(
                    Bytes.latin1("__keyspace@" + database + "__:" + Bytes.latin1(key)),
                    Bytes.latin1(event),
                    false);
        }
        if ((flags & NotifyFlags.KEYEVENT) != 0) {
            publish(Bytes.latin1("__keyevent@" + database + "__:" + event), key, false);
        }
    }

    private static int eventClass(Value value) {
        return switch (value) {
            case StringValue _ -> NotifyFlags.STRING;
            case ListValue _ -> NotifyFlags.LIST;
            case HashValue _ -> NotifyFlags.HASH;
            case SetValue _ -> NotifyFlags.SET;
            case SortedSetValue _ -> NotifyFlags.SORTED_SET;
            case StreamValue _ -> NotifyFlags.STREAM;
        };
    }

    private void setSelected(Database content) {
        data = data.withDatabase(database, content);
    }

    long baseVersion() {
        return base.version();
    }

    long version() {
        return version;
    }

    long usedBytes() {
        return base.usedBytes() + addedBytes();
    }

    long addedBytes() {
        return data.usedBytes() - baseData.usedBytes();
    }

    void addToDigest(long value) {
        digest = mix(digest + value);
    }

    Savepoint savepoint() {
        return new Savepoint(
                data,
                removals,
                version,
                digest,
                database,
                events.size(),
                expiredKeys,
                returnable.index());
    }

    void rollBack(Savepoint savepoint) {
        data = savepoint.data;
        removals = savepoint.removals;
        version = savepoint.version;
        digest = savepoint.digest;
        database = savepoint.database;
        expiredKeys = savepoint.expiredKeys;
        returnable.setIndex(savepoint.returnable);
        events.subList(savepoint.eventCount, events.size()).clear();
    }

    /// The output function of SplitMix64.
    static long mix(long value) {
        long bits = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return bits ^ (bits >>> 31);
    }
}
