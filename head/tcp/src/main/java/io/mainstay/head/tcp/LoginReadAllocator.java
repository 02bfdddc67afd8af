package io.mainstay.head.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

import java.util.function.BooleanSupplier;

/// Sizes the reads of one socket, and keeps them small until its client has logged in. A connection
/// that [LoginGuard] pauses has therefore read little beyond its allowance. Confined to the event
/// loop.
final class LoginReadAllocator extends AdaptiveRecvByteBufAllocator {

    private static final int MIN_READ_BYTES = 512;
    private static final int FIRST_READ_BYTES = 4 << 10;

    /// Large enough that most large frames arrive in one read, which avoids copying them.
    private static final int MAX_READ_BYTES = 256 << 10;

    private static final int SHORT_READ_BYTES = 2 << 10;

    private int maxBytes = FIRST_READ_BYTES;
    private BooleanSupplier needsShortRead = () -> false;

    LoginReadAllocator() {
        super(MIN_READ_BYTES, FIRST_READ_BYTES, MAX_READ_BYTES);
    }

    /// See [BufferGuard#needsShortRead].
    void shortenWhile(BooleanSupplier condition) {
        needsShortRead = condition;
    }

    void onLoggedIn() {
        maxBytes = MAX_READ_BYTES;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new LimitedHandle((ExtendedHandle) super.newHandle());
    }

    private final class LimitedHandle extends DelegatingHandle implements ExtendedHandle {

        private final ExtendedHandle adaptive;

        LimitedHandle(ExtendedHandle adaptive) {
            super(adaptive);
            this.adaptive = adaptive;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(
                    Math.min(guess(), needsShortRead.getAsBoolean() ? SHORT_READ_BYTES : maxBytes));
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return adaptive.continueReading(maybeMoreData);
        }
    }
}
