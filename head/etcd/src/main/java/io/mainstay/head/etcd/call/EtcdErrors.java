package io.mainstay.head.etcd.call;

import io.grpc.Status;
import io.mainstay.common.Result;
import io.mainstay.kv.api.KvError;

/// etcd's errors. Clients recognize them by their text, so it must not change.
public final class EtcdErrors {

    public static final Status EMPTY_KEY = invalid("key is not provided");
    public static final Status KEY_NOT_FOUND = invalid("key not found");
    public static final Status VALUE_PROVIDED = invalid("value is provided");
    public static final Status LEASE_PROVIDED = invalid("lease is provided");
    public static final Status TOO_MANY_OPERATIONS = invalid("too many operations in txn request");
    public static final Status DUPLICATE_KEY = invalid("duplicate key given in txn request");
    public static final Status INVALID_SORT = invalid("invalid sort option");
    public static final Status TOO_LARGE = invalid("request is too large");
    public static final Status USER_EMPTY = invalid("user name is empty");
    public static final Status AUTH_FAILED =
            invalid("authentication failed, invalid user ID or password");
    public static final Status AUTH_NOT_ENABLED =
            of(Status.FAILED_PRECONDITION, "authentication is not enabled");
    public static final Status INVALID_TOKEN = of(Status.UNAUTHENTICATED, "invalid auth token");
    public static final Status PERMISSION_DENIED =
            of(Status.PERMISSION_DENIED, "permission denied");
    public static final Status TTL_TOO_LARGE = of(Status.OUT_OF_RANGE, "too large lease TTL");
    public static final Status NO_LEADER = of(Status.UNAVAILABLE, "no leader");
    public static final Status TOO_MANY_REQUESTS =
            of(Status.RESOURCE_EXHAUSTED, "too many requests");
    public static final Status LOGIN_UNAVAILABLE =
            Status.UNAVAILABLE.withDescription(
                    "Too many pending password checks or failed logins; retry in a second.");

    private EtcdErrors() {}

    private static Status invalid(String text) {
        return of(Status.INVALID_ARGUMENT, text);
    }

    private static Status of(Status code, String text) {
        return code.withDescription("etcdserver: " + text);
    }

    /// Fails the current call unless the condition holds.
    public static void require(boolean condition, Status otherwise) {
        if (!condition) {
            throw otherwise.asRuntimeException();
        }
    }

    public static Status unsupported(String what) {
        return Status.UNIMPLEMENTED.withDescription(
                "Mainstay does not support %s: manage members, users and backups with the 'mainstay' command"
                        .formatted(what));
    }

    /// Returns the value of a result, or fails the current call.
    public static <T> T valueOf(Result<T> result) {
        return switch (result) {
            case Result.Applied<T>(T value) -> value;
            case Result.Rejected<T> rejected -> throw statusOf(rejected).asRuntimeException();
            case Result.Unknown<T> _ ->
                    throw of(Status.UNAVAILABLE, "request timed out").asRuntimeException();
        };
    }

    private static Status statusOf(Result.Rejected<?> rejected) {
        if (rejected.reason() instanceof KvError error) {
            return switch (error) {
                case KEY_NOT_FOUND -> KEY_NOT_FOUND;
                case LEASE_NOT_FOUND -> of(Status.NOT_FOUND, "requested lease not found");
                case LEASE_EXISTS -> of(Status.FAILED_PRECONDITION, "lease already exists");
                case COMPACTED ->
                        of(Status.OUT_OF_RANGE, "mvcc: required revision has been compacted");
                case FUTURE_REVISION ->
                        of(Status.OUT_OF_RANGE, "mvcc: required revision is a future revision");
                case TOO_LARGE -> TOO_LARGE;
                case NO_SPACE -> of(Status.RESOURCE_EXHAUSTED, "mvcc: database space exceeded");
                case QUOTA_EXCEEDED ->
                        Status.RESOURCE_EXHAUSTED.withDescription(rejected.message());
            };
        }
        Status code =
                switch (rejected.kind()) {
                    case INVALID -> Status.INVALID_ARGUMENT;
                    case NOT_FOUND -> Status.NOT_FOUND;
                    case CONFLICT -> Status.FAILED_PRECONDITION;
                    case LIMIT -> Status.RESOURCE_EXHAUSTED;
                    case UNAVAILABLE -> Status.UNAVAILABLE;
                };
        return code.withDescription(rejected.message());
    }
}
