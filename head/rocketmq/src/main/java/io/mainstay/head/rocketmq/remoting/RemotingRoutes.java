package io.mainstay.head.rocketmq.remoting;

import io.mainstay.common.Check;
import io.mainstay.head.rocketmq.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// The handlers by request code. Filled before the server starts.
public final class RemotingRoutes {
    /// Handles an authenticated request on its connection's event loop. It authorizes the request itself, and may throw or fail with a `BrokerException`.
    public interface Handler {

        CompletableFuture<RemotingCommand> handle(RemotingCall call);
    }

    private final Map<Integer, Handler> handlers = new HashMap<>();

    private final Set<Integer> longPolls = new HashSet<>();

    private final Map<Integer, Predicate<RemotingCommand>> hiddenErrors = new HashMap<>();

    /// Lets some requests time out when they fail, for clients that would mistake an error for a result.
    public void hideErrors(int code, Predicate<RemotingCommand> requests) {
        hiddenErrors.put(code, requests);
    }

    boolean hidesErrors(RemotingCommand request) {
        return hiddenErrors.getOrDefault(request.code(), _ -> false).test(request);
    }

    /// Adds a handler whose requests may wait for a long time.
    public void addLongPoll(int code, Handler handler) {
        add(code, handler);
        longPolls.add(code);
    }

    boolean isLongPoll(int code) {
        return longPolls.contains(code);
    }

    public void add(int code, Handler handler) {
        Check.that(handlers.put(code, handler) == null, "Request code %s has two handlers", code);
    }

    @Nullable Handler find(int code) {
        return handlers.get(code);
    }
}
