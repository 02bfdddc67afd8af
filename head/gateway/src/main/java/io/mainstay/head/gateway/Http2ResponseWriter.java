package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.gateway.http1.HopByHopHeaders;
import io.mainstay.head.gateway.http1.Http2HeaderConverter;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;

/// Writes one response over HTTP/2.
final class Http2ResponseWriter implements ResponseWriter {

    private final Http2ClientStream client;
    private final boolean isHeadRequest;
    private int status;
    private boolean ended;

    Http2ResponseWriter(Http2ClientStream client, boolean isHeadRequest) {
        this.client = client;
        this.isHeadRequest = isHeadRequest;
    }

    @Override
    public boolean hasStarted() {
        return status > 0;
    }

    @Override
    public int status() {
        return status;
    }

    @Override
    public boolean isKeepAlive() {
        return true;
    }

    private void writeHeadersFrame(int code, HeaderFields fields, boolean endStream) {
        ended |= endStream;
        client.context()
                .write(
                        new DefaultHttp2HeadersFrame(
                                Http2HeaderConverter.convert(fields).status(Integer.toString(code)),
                                endStream));
    }

    @Override
    public void writeInterim(ResponseHead interim) {
        if (!hasStarted()) {
            HopByHopHeaders.remove(interim.fields());
            writeHeadersFrame(interim.status(), interim.fields(), false);
            client.flush();
        }
    }

    @Override
    public void writeHead(GatewayResponse response, ResponseHead upstreamHead) {
        status = response.status();
        boolean noBody =
                isHeadRequest || GatewayResponse.isBodiless(status) || upstreamHead.length() == 0;
        // A filter may have set a status that allows no body, so do not announce one.
        if (GatewayResponse.isBodiless(status)) {
            response.fields().remove("content-length");
        }
        writeHeadersFrame(status, response.fields(), noBody);
    }

    @Override
    public void writeBody(ByteBuf chunk) {
        if (ended) {
            chunk.release();
        } else {
            client.context().write(new DefaultHttp2DataFrame(chunk));
        }
    }

    @Override
    public void finish(HeaderFields trailers) {
        if (!ended) {
            ended = true;
            client.context()
                    .write(
                            trailers.size() == 0
                                    ? new DefaultHttp2DataFrame(true)
                                    : new DefaultHttp2HeadersFrame(
                                            Http2HeaderConverter.convert(trailers), true));
        }
        client.flush();
    }

    @Override
    public void writeLocal(DirectResponse response) {
        status = response.status();
        boolean noBody =
                isHeadRequest || response.body().length == 0 || GatewayResponse.isBodiless(status);
        writeHeadersFrame(status, response.fields(), noBody);
        if (!noBody) {
            ended = true;
            client.context()
                    .write(
                            new DefaultHttp2DataFrame(
                                    Unpooled.wrappedBuffer(response.body()), true));
        }
        client.flush();
    }
}
