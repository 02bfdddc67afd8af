package io.mainstay.kernel.rpc;

import io.mainstay.common.codec.Codec;

import java.nio.ByteBuffer;

/// Defines one RPC between nodes: its number, timeout and codecs.
///
/// @param number identifies the method on the wire, the same in all releases; see [Numbers]
/// @param timeoutMs the max wait for a response
/// @param requestCodec encodes and decodes the request
/// @param responseCodec encodes and decodes the response
/// @param <Q> the request type
/// @param <A> the response type
public record RpcMethod<Q, A>(
        int number, long timeoutMs, Codec<Q> requestCodec, Codec<A> responseCodec) {

    /// The timeout for requests that a user waits for.
    public static final long DEFAULT_TIMEOUT_MS = 2_000;

    /// The codec of an empty response, which only acknowledges the request.
    public static final Codec<Boolean> ACK =
            new Codec<>() {
                @Override
                public ByteBuffer encode(Boolean value) {
                    return ByteBuffer.allocate(0);
                }

                @Override
                public Boolean decode(ByteBuffer bytes) {
                    return true;
                }
            };

    public RpcMethod<Q, A> withTimeout(long newTimeoutMs) {
        return new RpcMethod<>(number, newTimeoutMs, requestCodec, responseCodec);
    }

    /// The numbers of all methods. A number is never reused; 60, 69 and 190 are retired.
    public static final class Numbers {
        public static final int REGISTRY_HEARTBEATS = 1;
        public static final int REGISTRY_LEASES = 2;
        public static final int REGISTRY_RELEASE = 3;

        /// The first of eight consecutive numbers, one for each tree.
        public static final int COORDINATION_HEARTBEATS = 40;

        public static final int KV_KEEP_ALIVES = 30;
        public static final int KV_LEASE_IDLE_TIME = 31;

        public static final int MESSAGING_STATS = 50;
        public static final int MESSAGING_TOPOLOGY = 51;
        public static final int MESSAGING_REPLY = 52;
        public static final int MESSAGING_REPLIES = 53;
        public static final int MESSAGING_READERS = 54;
        public static final int MESSAGING_CLIENTS = 55;
        public static final int MESSAGING_CLOSE = 56;
        public static final int SCHEDULED_LIST = 214;
        public static final int SCHEDULED_DELETE = 215;

        public static final int LOG_GROUP = 61;
        public static final int LOG_RESET = 62;
        public static final int LOG_END = 63;
        public static final int LOG_DELETE_GROUP = 68;

        public static final int SERVICE_LOCATE = 70;
        public static final int SERVICE_CALL = 71;

        public static final int LOG_NAMESPACE_END = 91;

        public static final int TOPIC_APPEND = 140;
        public static final int TOPIC_APPEND_CHUNK = 141;
        public static final int TOPIC_MARKER = 142;
        public static final int TOPIC_READ = 143;
        public static final int TOPIC_OFFSET_FOR_TIME = 144;
        public static final int TOPIC_VERIFY_TRANSACTION = 145;
        public static final int TOPIC_LIST_GROUPS = 146;
        public static final int HELD_READ = 170;
        public static final int HELD_CHECK = 171;
        public static final int WALL_CLOCK = 172;
        public static final int TOPIC_COMMIT_OFFSETS = 174;
        public static final int TOPIC_FETCH_OFFSET = 175;
        public static final int ROCKETMQ_MEMBERS = 176;
        public static final int ROCKETMQ_MEMBERS_CHANGED = 177;
        public static final int ROCKETMQ_CLIENT_REQUEST = 178;

        public static final int DISK_STATE = 280;
        public static final int DISK_USAGE = 281;

        public static final int DIRECTORY_REPORT = 110;

        public static final int SERVICE_RESPONSE_CHUNK = 120;
        public static final int TRANSACTION_USAGE = 121;
        public static final int TRANSACTION_AWAIT = 122;
        public static final int TRANSACTION_CLIENTS = 123;
        public static final int TRANSACTION_RELAY = 124;
        public static final int CUT_MARK = 130;
        public static final int CUT_HOLD = 131;
        public static final int BACKUP_PIN = 132;
        public static final int BACKUP_LEASE = 133;
        public static final int BACKUP_READ = 134;

        public static final int DOCUMENT_LISTENERS = 160;

        /// Conditional commits of consumer offsets.
        public static final int TOPIC_FETCH_COMMITTED = 179;

        public static final int TOPIC_SWAP_OFFSET = 180;
        public static final int ROCKETMQ_TRUNCATE = 183;
        public static final int ROCKETMQ_SEARCH_KEY = 184;
        public static final int ROCKETMQ_RATE = 185;
        public static final int ROCKETMQ_STATISTIC = 186;
        public static final int ROCKETMQ_OFFSETS_RESET = 187;
        public static final int ROCKETMQ_PULL_OFFSETS = 188;

        public static final int ELECT_PREFERRED_LEADER = 200;
        public static final int KEYSPACE_HEAP = 201;
        public static final int KEYSPACE_IS_HEALTHY = 202;
        public static final int KEYSPACE_LAST_USE = 203;
        public static final int KEYSPACE_CONNECTIONS = 204;
        public static final int KEYSPACE_EVICTIONS = 205;
        public static final int KEYSPACE_USAGE = 206;
        public static final int KEYSPACE_RELAY_OPEN = 207;
        public static final int KEYSPACE_RELAY_BATCH = 208;
        public static final int MQTT_AWAIT_FORWARDED = 218;
        public static final int MQTT_EVICTED = 219;
        public static final int MQTT_READ_STAGED = 217;
        public static final int MQTT_PREPARE_TAKEOVER = 220;
        public static final int TRAFFIC_PROTOCOLS = 241;
        public static final int TRAFFIC_CONNECTIONS = 242;
        public static final int TRAFFIC_FLOWS = 243;
        public static final int REGISTRY_CLIENT_WEIGHT = 244;
        public static final int REGISTRY_PULL = 245;
        public static final int REGISTRY_CHANGED = 246;
        public static final int REGISTRY_FULL = 247;
        public static final int REGISTRY_CHECK_RENEWAL = 260;

        public static final int HEALTH_FINDINGS = 234;
        public static final int TOPIC_UNREAD_TIMES = 235;
        public static final int TOPIC_DESCRIBE_GROUPS = 236;
        public static final int TOPIC_GROUP_ASSIGNMENTS = 310;
        public static final int GATEWAY_STATS = 237;
        public static final int GATEWAY_RATE_LIMITS = 261;
        public static final int GATEWAY_RATE_USAGE = 262;
        public static final int NODE_USAGE = 238;
        public static final int OBJECT_STORE_PROBE = 239;
        public static final int ACCEPT_DAMAGE = 240;
        public static final int STORE_SETTINGS = 248;
        public static final int IS_STOPPING = 282;

        public static final int CUT_PAUSE = 290;
        public static final int ARCHIVE_UPLOAD = 291;
        public static final int ARCHIVE_PROGRESS = 292;
        public static final int ARCHIVE_FREEZE = 293;

        private Numbers() {}
    }
}
