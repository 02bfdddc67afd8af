package io.mainstay.head.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// Builds one response within a size limit. Answers take precedence over additional records.
final class DnsResponse {
    private static final int AUTHORITATIVE_FLAG = 0x400;
    private static final int TRUNCATED_FLAG = 0x200;

    /// The flags "recursion desired" and "checking disabled".
    private static final int ECHOED_FLAGS = 0x110;

    private static final int POINTER = 0xc000;
    private static final int MAX_POINTER_POSITION = 0x3fff;

    /// The size of the type, class, TTL and data length, which follow a record's name.
    private static final int RECORD_FIELDS_BYTES = 10;

    private static final byte[] QUESTION_NAME = pointerTo(DnsQuery.HEADER_BYTES);
    private static final int OPT_BYTES = 11;
    private static final int EXTENDED_ERROR_OPTION = 15;

    /// The size of query that the node says it accepts.
    private static final int EDNS_QUERY_BYTES = 1_232;

    private final DnsQuery query;
    private final int limitBytes;
    private final int ttlSeconds;
    private final ByteBuf out = Unpooled.buffer();
    private final Set<DnsRecord> answers = new HashSet<>();

    /// The addresses of SRV targets, and the encoded name of each: a pointer if one can reach it.
    private final Map<DnsRecord, byte[]> targets = new LinkedHashMap<>();

    private DnsCode code = DnsCode.NO_ERROR;
    private String reason = "";
    private boolean isTruncated;

    DnsResponse(DnsQuery query, int maxBytes, int ttlSeconds) {
        this.query = query;
        this.ttlSeconds = ttlSeconds;
        limitBytes = maxBytes - (query.udpBytes() > 0 ? OPT_BYTES : 0);
        out.writeZero(DnsQuery.HEADER_BYTES);
        if (query.hasQuestion()) {
            out.writeBytes(DnsRecord.encodeName(query.labels()))
                    .writeShort(query.type())
                    .writeShort(query.recordClass());
        }
    }

    DnsQuery query() {
        return query;
    }

    boolean isTruncated() {
        return isTruncated;
    }

    boolean isEmpty() {
        return answers.isEmpty();
    }

    boolean isError() {
        return !code.isAuthoritative();
    }

    /// @param text an extended DNS error (RFC 8914), in at most 200 ASCII characters; empty for none
    void fail(DnsCode failure, String text) {
        code = failure;
        reason = text;
    }

    /// Adds an answer unless it is a duplicate. If it does not fit, the response becomes truncated.
    void add(DnsRecord answer) {
        if (answers.contains(answer)) {
            return;
        }
        if (tryWrite(QUESTION_NAME, answer, ttlSeconds)) {
            answers.add(answer);
        } else {
            isTruncated = true;
        }
    }

    /// Adds an SRV record, and the address of its target if room is left in the end.
    void add(DnsRecord service, DnsRecord address) {
        int target =
                out.writerIndex()
                        + QUESTION_NAME.length
                        + RECORD_FIELDS_BYTES
                        + DnsRecord.SRV_NUMBERS_BYTES;
        add(service);
        if (target < out.writerIndex()) {
            targets.putIfAbsent(
                    address,
                    target <= MAX_POINTER_POSITION
                            ? pointerTo(target)
                            : ByteBufUtil.getBytes(out, target, out.writerIndex() - target));
        }
    }

    private static byte[] pointerTo(int position) {
        return ByteBuffer.allocate(Short.BYTES).putShort((short) (POINTER | position)).array();
    }

    private boolean tryWrite(byte[] name, DnsRecord record, int ttl) {
        byte[] data = record.data().array();
        if (out.writerIndex() + name.length + RECORD_FIELDS_BYTES + data.length > limitBytes) {
            return false;
        }
        out.writeBytes(name)
                .writeShort(record.type())
                .writeShort(DnsQuery.CLASS_IN)
                .writeInt(ttl)
                .writeShort(data.length)
                .writeBytes(data);
        return true;
    }

    /// Completes the message. An authoritative response without answers gets the zone's SOA record.
    ByteBuf finish(String domain) {
        int authorities = 0;
        if (code.isAuthoritative() && answers.isEmpty() && !isTruncated) {
            // The question's name ends with the domain, and its type and class follow.
            int domainPosition =
                    out.writerIndex() - Integer.BYTES - DnsRecord.encodeName(domain).length;
            authorities =
                    tryWrite(pointerTo(domainPosition), DnsRecord.startOfAuthority(domain), 0)
                            ? 1
                            : 0;
        }
        int additionals = 0;
        for (Map.Entry<DnsRecord, byte[]> target : targets.entrySet()) {
            additionals += tryWrite(target.getValue(), target.getKey(), ttlSeconds) ? 1 : 0;
        }
        if (query.udpBytes() > 0) {
            writeEdns();
            additionals++;
        }
        int flags =
                DnsQuery.RESPONSE_FLAG
                        | (query.flags() & (DnsQuery.OPCODE_MASK | ECHOED_FLAGS))
                        | (code.isAuthoritative() ? AUTHORITATIVE_FLAG : 0)
                        | (isTruncated ? TRUNCATED_FLAG : 0)
                        | (code.number & 0xf);
        int end = out.writerIndex();
        return out.writerIndex(0)
                .writeShort(query.id())
                .writeShort(flags)
                .writeShort(query.hasQuestion() ? 1 : 0)
                .writeShort(answers.size())
                .writeShort(authorities)
                .writeShort(additionals)
                .writerIndex(end);
    }

    private void writeEdns() {
        int optionBytes = Short.BYTES + reason.length();
        boolean hasReason =
                !reason.isEmpty()
                        && out.writerIndex() + 2 * Short.BYTES + optionBytes <= limitBytes;
        out.writeByte(0)
                .writeShort(DnsRecord.OPT)
                .writeShort(EDNS_QUERY_BYTES)
                .writeInt(
                        (code.number >> 4) << 24
                                | (query.isDnssecOk() ? DnsQuery.DNSSEC_OK_FLAG : 0));
        if (!hasReason) {
            out.writeShort(0);
            return;
        }
        out.writeShort(2 * Short.BYTES + optionBytes)
                .writeShort(EXTENDED_ERROR_OPTION)
                .writeShort(optionBytes)
                .writeShort(0)
                .writeCharSequence(reason, StandardCharsets.US_ASCII);
    }
}
