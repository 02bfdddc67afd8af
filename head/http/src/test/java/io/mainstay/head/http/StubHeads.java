package io.mainstay.head.http;

import io.mainstay.access.api.AuthPort;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadLogin;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.NodeHeads;

import java.util.Arrays;
import java.util.List;

/// The heads that can be opened and closed by name, none of which runs.
final class StubHeads implements NodeHeads {

    private record StubHead(AuthPort port) implements HeadFactory {
        @Override
        public List<HeadPort> ports() {
            return List.of(new HeadPort(port.externalName(), 0, "nothing"));
        }

        @Override
        public HeadLogin login() {
            return HeadLogin.WHILE_CLOSED;
        }

        @Override
        public Head start(HeadContext context) {
            throw new AssertionError("not started");
        }
    }

    @Override
    public List<HeadFactory> all() {
        return Arrays.stream(AuthPort.values()).<HeadFactory>map(StubHead::new).toList();
    }

    @Override
    public List<HeadFactory> running() {
        return List.of();
    }

    @Override
    public List<String> endpointsWithoutLogin() {
        return List.of();
    }
}
