package io.mainstay.registry.relay;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Codec;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ProtectionView.Scope;
import io.mainstay.registry.lease.LeaseCounts;
import io.mainstay.registry.relay.HeartbeatBatch.Heartbeat;
import io.mainstay.registry.relay.HeartbeatBatch.SessionEnd;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Encodes and decodes a [HeartbeatBatch], with the fields in record order. Many heartbeats share
/// service, address and session, so strings use a dictionary: the first occurrence is a 0 followed
/// by the string, and later ones are its index, starting at 1.
///
/// If any heartbeat is a registration, a flag for each heartbeat follows the hosts.
///
/// Later releases append new fields at the end, which this release ignores.
public final class HeartbeatBatchCodec implements Codec<HeartbeatBatch> {

    private static final int HEARTBEAT_BYTES = 32;

    @Override
    public ByteBuffer encode(HeartbeatBatch batch) {
        Writer out = new Writer(64 + HEARTBEAT_BYTES * batch.heartbeats().size());
        out.fields.number(batch.sentNanos()).flag(batch.complete()).number(batch.stalledMs());
        LeaseCounts counts = batch.counts();
        out.fields
                .number(counts.expected())
                .number(counts.missing())
                .number(counts.servicesWithMissing());
        out.fields.number(batch.suspended().size());
        batch.suspended().forEach(out::scope);
        out.fields.number(batch.heartbeats().size());
        for (Heartbeat heartbeat : batch.heartbeats()) {
            out.key(heartbeat.key());
            out.fields.number(heartbeat.ageMs());
            out.text(heartbeat.address());
            out.text(heartbeat.session());
        }
        out.fields.number(batch.sessionEnds().size());
        for (SessionEnd end : batch.sessionEnds()) {
            out.key(end.key());
            out.fields.number(end.registration());
            out.text(end.session());
        }
        out.fields.number(batch.hosts().size());
        for (HeartbeatBatch.Host host : batch.hosts()) {
            out.fields.text(host.name()).number(host.missing()).number(host.missedAgeMs() + 1);
            out.fields.flag(host.late()).number(host.heartbeatAgeMs());
        }
        if (batch.heartbeats().stream().anyMatch(Heartbeat::isRegistration)) {
            batch.heartbeats().forEach(heartbeat -> out.fields.flag(heartbeat.isRegistration()));
        }
        return out.fields.finish();
    }

    @Override
    public HeartbeatBatch decode(ByteBuffer bytes) {
        Reader in = new Reader(bytes);
        long sentNanos = in.fields.number();
        boolean complete = in.fields.flag();
        long stalledMs = in.fields.number();
        LeaseCounts counts = new LeaseCounts(in.integer(), in.integer(), in.integer());
        List<Scope> suspended = new ArrayList<>();
        for (int remaining = in.fields.count(7); remaining > 0; remaining--) {
            suspended.add(in.scope());
        }
        int count = in.fields.count(6);
        List<Heartbeat> heartbeats = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            heartbeats.add(new Heartbeat(in.key(), in.fields.number(), in.text(), in.text()));
        }
        List<SessionEnd> ends = new ArrayList<>();
        for (int remaining = in.fields.count(5); remaining > 0; remaining--) {
            ends.add(new SessionEnd(in.key(), in.fields.number(), in.text()));
        }
        List<HeartbeatBatch.Host> hosts = new ArrayList<>();
        for (int remaining = in.fields.hasMore() ? in.fields.count(5) : 0;
                remaining > 0;
                remaining--) {
            hosts.add(
                    new HeartbeatBatch.Host(
                            in.fields.text(),
                            in.integer(),
                            in.fields.number() - 1,
                            in.fields.flag(),
                            in.fields.number()));
        }
        if (in.fields.hasMore()) {
            heartbeats.replaceAll(
                    heartbeat -> in.fields.flag() ? heartbeat.asRegistration() : heartbeat);
        }
        return new HeartbeatBatch(
                sentNanos, complete, stalledMs, counts, suspended, heartbeats, ends, hosts);
    }

    private static final class Writer {
        private final FieldWriter fields;
        private final Map<String, Integer> stringIndexes = new HashMap<>();

        Writer(int expectedBytes) {
            fields = new FieldWriter(expectedBytes);
        }

        void text(String text) {
            Integer known = stringIndexes.putIfAbsent(text, stringIndexes.size() + 1);
            if (known == null) {
                fields.number(0).text(text);
            } else {
                fields.number(known);
            }
        }

        /// Instance ids rarely repeat, so they bypass the dictionary.
        void key(InstanceKey key) {
            text(key.namespace());
            text(key.service());
            fields.text(key.instanceId());
        }

        void scope(Scope scope) {
            text(scope.namespace());
            text(scope.name());
            fields.flag(scope.tripped()).number(scope.expected()).number(scope.missing());
            fields.number(scope.sinceMs()).text(scope.explanation());
        }
    }

    private static final class Reader {
        private final FieldReader fields;
        private final List<String> strings = new ArrayList<>();

        Reader(ByteBuffer bytes) {
            fields = new FieldReader(bytes);
        }

        int integer() {
            return Math.toIntExact(fields.number());
        }

        String text() {
            int number = integer();
            if (number > 0) {
                return strings.get(number - 1);
            }
            String text = fields.text();
            strings.add(text);
            return text;
        }

        InstanceKey key() {
            String namespace = text();
            String service = text();
            return new InstanceKey(namespace, service, fields.text());
        }

        Scope scope() {
            String namespace = text();
            String name = text();
            boolean tripped = fields.flag();
            int expected = integer();
            int missing = integer();
            long sinceMs = fields.number();
            return new Scope(namespace, name, tripped, expected, missing, sinceMs, fields.text());
        }
    }
}
