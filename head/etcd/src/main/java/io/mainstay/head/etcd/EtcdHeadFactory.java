package io.mainstay.head.etcd;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;

import java.io.IOException;
import java.util.List;

/// Starts the listener for etcd's v3 API.
public final class EtcdHeadFactory implements HeadFactory {

    static final HeadPort PORT =
            new HeadPort(
                    "etcd",
                    2379,
                    "The v3 API of etcd, over gRPC and JSON",
                    HeadPort.Encryption.WITH_CERTIFICATE,
                    false);
    static final Setting ADVERTISED_ADDRESS =
            Setting.of(
                    Setting.Type.TEXT,
                    "etcd.advertised-address",
                    "",
                    "Host or host:port of this node in etcd's member list. If empty, advertised-host, or else the listener's address.");
    static final Setting MAX_REQUEST_BYTES =
            Setting.number(
                    "etcd.max-request-bytes",
                    "1536KiB",
                    "bytes",
                    1 << 10,
                    4 << 20,
                    "Max size of an etcd request, and so of a value, as etcd's --max-request-bytes.");
    static final Setting MAX_TXN_OPS =
            Setting.number(
                    "etcd.max-txn-ops",
                    "128",
                    "",
                    1,
                    4_096,
                    "Max comparisons of an etcd transaction, and max operations in each branch, as etcd's --max-txn-ops.");
    static final Setting PROGRESS_SECONDS =
            Setting.number(
                    "etcd.progress-interval-seconds",
                    "600",
                    "s",
                    1,
                    86_400,
                    "Interval of the progress notifications of an etcd watch that asks for them and has no events.");

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT);
    }

    @Override
    public String likelyPortOwner() {
        return "an etcd server";
    }

    @Override
    public List<Setting> settings() {
        return List.of(ADVERTISED_ADDRESS, MAX_REQUEST_BYTES, MAX_TXN_OPS, PROGRESS_SECONDS);
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        String key = ADVERTISED_ADDRESS.key();
        return values.text(key).isEmpty() || AdvertisedAddress.parse(values.text(key)) != null
                ? List.of()
                : List.of(new SettingViolation(key, key + " must be a host or host:port"));
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        return new EtcdHead(context);
    }
}
