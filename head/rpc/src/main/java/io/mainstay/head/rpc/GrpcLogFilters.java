package io.mainstay.head.rpc;

import io.grpc.StatusRuntimeException;
import io.netty.handler.codec.http2.Http2Exception;

import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/// Keeps grpc-java from logging a stack trace for each invalid input. A client can cause thousands a
/// second without logging in.
final class GrpcLogFilters {
    // Strong references keep the loggers' filters from being garbage collected.
    private static final Logger CONNECTION_LOG =
            Logger.getLogger("io.grpc.netty.NettyServerTransport.connections");
    private static final Logger FRAME_LOG = Logger.getLogger("io.grpc.netty.NettyServerHandler");
    private static final List<Logger> MESSAGE_LOGS =
            List.of(
                    Logger.getLogger("io.grpc.netty.NettyServerStream"),
                    Logger.getLogger("io.grpc.internal.SerializeReentrantCallsDirectExecutor"));

    private GrpcLogFilters() {}

    static void install() {
        CONNECTION_LOG.setFilter(GrpcLogFilters::logInOneLine);
        FRAME_LOG.setFilter(
                line ->
                        !(line.getThrown() instanceof Http2Exception
                                || line.getThrown() instanceof IllegalArgumentException));
        for (Logger log : MESSAGE_LOGS) {
            log.setFilter(line -> !isInvalidMessage(line));
        }
    }

    /// Corrupt compressed data gives a wrapped `IOException`.
    private static boolean isInvalidMessage(LogRecord line) {
        Throwable thrown = line.getThrown();
        return thrown instanceof StatusRuntimeException
                || thrown != null && thrown.getCause() instanceof IOException;
    }

    private static boolean logInOneLine(LogRecord line) {
        Throwable cause = line.getThrown();
        LoggerFactory.getLogger(GrpcServer.class)
                .info(
                        "Closed a gRPC connection: {}",
                        cause instanceof Http2Exception
                                ? "the client did not send valid HTTP/2"
                                : cause == null ? "" : cause.getClass().getSimpleName());
        return false;
    }
}
