package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.gateway.http1.ChunkedBodyWriter;
import io.mainstay.head.gateway.http1.HttpHeadWriter;
import io.mainstay.head.gateway.http1.RequestHead;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/// Writes one response over HTTP/1.1, in a framing that the client supports.
final class Http1ResponseWriter implements ResponseWriter {

    private final Http1ClientConnection client;
    private final HttpHeadWriter headWriter;
    private final RequestHead request;
    private int status;
    private boolean started;
    private boolean bodiless;
    private boolean chunked;
    private boolean keepAlive;

    Http1ResponseWriter(
            Http1ClientConnection client, HttpHeadWriter headWriter, RequestHead request) {
        this.client = client;
        this.headWriter = headWriter;
        this.request = request;
        this.keepAlive = request.keepAlive();
    }

    @Override
    public boolean hasStarted() {
        return started;
    }

    @Override
    public int status() {
        return status;
    }

    @Override
    public boolean isKeepAlive() {
        return keepAlive;
    }

    @Override
    public void writeInterim(ResponseHead interim) {
        if (request.supportsChunked() && !started) {
            client.write(
                    headWriter
                            .statusLine(interim.status())
                            .headers(interim.fields(), interim.hasHopByHopHeaders())
                            .finish(client.allocator()));
            client.flush();
        }
    }

    @Override
    public void writeHead(GatewayResponse response, ResponseHead upstreamHead) {
        started = true;
        status = response.status();
        boolean isHeadRequest = request.method().equals("HEAD");
        // A 101 response is followed by tunneled bytes, not by a body.
        bodiless = isHeadRequest || (status != 101 && GatewayResponse.isBodiless(status));
        HeaderFields fields = response.fields();
        HttpHeadWriter out = headWriter.statusLine(status);
        if (status == 101) {
            client.write(
                    out.headers(fields, false)
                            .header("Connection", "Upgrade")
                            .header("Upgrade", "websocket")
                            .finish(client.allocator()));
            client.flush();
            return;
        }
        boolean lengthKnown = upstreamHead.length() >= 0;
        if (!bodiless) {
            fields.remove("content-length");
            chunked = !lengthKnown && request.supportsChunked();
            keepAlive &= lengthKnown || chunked;
        }
        out.headers(fields, false);
        if (!bodiless && lengthKnown) {
            out.header("Content-Length", Long.toString(upstreamHead.length()));
        } else if (chunked) {
            out.chunked();
        }
        writeConnectionHeader(out);
        client.write(out.finish(client.allocator()));
    }

    private void writeConnectionHeader(HttpHeadWriter out) {
        keepAlive &= !client.isClosing();
        if (!keepAlive) {
            out.header("Connection", "close");
        } else if (!request.supportsChunked()) {
            out.header("Connection", "keep-alive");
        }
    }

    @Override
    public void writeBody(ByteBuf chunk) {
        if (bodiless) {
            chunk.release();
        } else if (chunked) {
            ChunkedBodyWriter.write(client.context(), chunk);
        } else {
            client.write(chunk);
        }
    }

    @Override
    public void finish(HeaderFields trailers) {
        if (chunked) {
            ChunkedBodyWriter.end(client.context(), trailers);
        }
        client.flush();
    }

    @Override
    public void writeLocal(DirectResponse response) {
        started = true;
        status = response.status();
        HttpHeadWriter out = headWriter.statusLine(status).headers(response.fields(), false);
        if (!GatewayResponse.isBodiless(status)) {
            out.header("Content-Length", Integer.toString(response.body().length));
        }
        writeConnectionHeader(out);
        client.write(out.finish(client.allocator()));
        if (response.body().length > 0
                && !request.method().equals("HEAD")
                && !GatewayResponse.isBodiless(status)) {
            client.write(Unpooled.wrappedBuffer(response.body()));
        }
        client.flush();
    }
}
