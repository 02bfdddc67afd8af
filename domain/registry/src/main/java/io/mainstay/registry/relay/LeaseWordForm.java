package io.mainstay.registry.relay;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.question.RpcMethod;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ProtectionView.Scope;
import io.mainstay.registry.lease.LeaseCounts;
import io.mainstay.registry.relay.LeaseWord.Beat;
import io.mainstay.registry.relay.LeaseWord.End;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The bytes of a [LeaseWord]: its fields in the order of the record. A text is written where it first occurs, behind a 0, and then by its number from 1 on: many
/// beats share service, address and session.
///
/// What a later release adds stands at the end, where this one does not look.
public final class LeaseWordForm implements RpcMethod.Codec<LeaseWord> {

    private static final int BEAT_BYTES = 32;

    @Override
    public ByteBuffer write(LeaseWord word) {
        Writer out = new Writer(64 + BEAT_BYTES * word.beats().size());
        out.fields.number(word.sentNanos()).flag(word.complete()).number(word.stalledMs());
        LeaseCounts counts = word.counts();
        out.fields
                .number(counts.expected())
                .number(counts.silent())
                .number(counts.servicesWithSilent());
        out.fields.number(word.held().size());
        word.held().forEach(out::scope);
        out.fields.number(word.beats().size());
        for (Beat beat : word.beats()) {
            out.key(beat.key());
            out.fields.number(beat.ageMs());
            out.text(beat.address());
            out.text(beat.session());
        }
        out.fields.number(word.ends().size());
        for (End end : word.ends()) {
            out.key(end.key());
            out.fields.number(end.registration());
            out.text(end.session());
        }
        out.fields.number(word.hosts().size());
        for (LeaseWord.Host host : word.hosts()) {
            out.fields.text(host.name()).number(host.silent()).number(host.missedAgeMs() + 1);
            out.fields.flag(host.late()).number(host.beatAgeMs());
        }
        return out.fields.finish();
    }

    @Override
    public LeaseWord read(ByteBuffer bytes) {
        Reader in = new Reader(bytes);
        long sentNanos = in.fields.number();
        boolean complete = in.fields.flag();
        long stalledMs = in.fields.number();
        LeaseCounts counts = new LeaseCounts(in.integer(), in.integer(), in.integer());
        List<Scope> held = new ArrayList<>();
        for (int left = in.fields.count(7); left > 0; left--) {
            held.add(in.scope());
        }
        int count = in.fields.count(6);
        List<Beat> beats = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            beats.add(new Beat(in.key(), in.fields.number(), in.text(), in.text()));
        }
        List<End> ends = new ArrayList<>();
        for (int left = in.fields.count(5); left > 0; left--) {
            ends.add(new End(in.key(), in.fields.number(), in.text()));
        }
        List<LeaseWord.Host> hosts = new ArrayList<>();
        for (int left = in.fields.hasMore() ? in.fields.count(5) : 0; left > 0; left--) {
            hosts.add(
                    new LeaseWord.Host(
                            in.fields.text(),
                            in.integer(),
                            in.fields.number() - 1,
                            in.fields.flag(),
                            in.fields.number()));
        }
        return new LeaseWord(sentNanos, complete, stalledMs, counts, held, beats, ends, hosts);
    }

    private static final class Writer {
        private final FieldWriter fields;
        private final Map<String, Integer> numbers = new HashMap<>();

        Writer(int expectedBytes) {
            fields = new FieldWriter(expectedBytes);
        }

        void text(String text) {
            Integer known = numbers.putIfAbsent(text, numbers.size() + 1);
            if (known == null) {
                fields.number(0).text(text);
            } else {
                fields.number(known);
            }
        }

        /// An instance id is rarely there twice.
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
        private final List<String> texts = new ArrayList<>();

        Reader(ByteBuffer bytes) {
            fields = new FieldReader(bytes);
        }

        int integer() {
            return Math.toIntExact(fields.number());
        }

        String text() {
            int number = integer();
            if (number > 0) {
                return texts.get(number - 1);
            }
            String text = fields.text();
            texts.add(text);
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
