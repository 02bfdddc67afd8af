package io.mainstay.head.etcd.call;

import com.google.protobuf.Message;

import io.mainstay.access.api.Action;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Function;

/// A method of the API.
///
/// @param name gRPC's full name
/// @param paths the gateway's paths, without the version
/// @param action the least that the caller must be allowed; null if it needs no login
public record EtcdMethod(
        String name,
        List<String> paths,
        Message prototype,
        boolean isStream,
        @Nullable Action action,
        Function<EtcdCall, EtcdReceiver> receiver) {}
