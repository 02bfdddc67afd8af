package io.mainstay.gateway.api;

import io.mainstay.common.Result;

import java.util.List;

/// The reason for rejecting routes that have problems.
///
/// @param problems one error message for each
public record InvalidRoutes(List<String> problems) implements Result.Reason {

    public static <T> Result<T> rejection(List<String> problems) {
        return new Result.Rejected<>(new InvalidRoutes(problems), String.join("; ", problems));
    }

    @Override
    public Result.Kind kind() {
        return Result.Kind.INVALID;
    }

    @Override
    public String code() {
        return kind().code();
    }
}
