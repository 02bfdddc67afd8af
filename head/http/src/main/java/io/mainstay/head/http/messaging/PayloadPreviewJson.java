package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.PayloadText;
import io.mainstay.messaging.api.PayloadPreview;

import java.nio.ByteBuffer;

/// The start of a payload.
///
/// @param bytes the size of the whole payload
/// @param encoding `text` or `base64`
record PayloadPreviewJson(int bytes, String payload, String encoding, boolean truncated) {
    static PayloadPreviewJson of(PayloadPreview preview) {
        boolean truncated = preview.start().length < preview.bytes();
        String text = PayloadText.decodeUtf8(ByteBuffer.wrap(preview.start()), truncated);
        return new PayloadPreviewJson(
                preview.bytes(),
                text != null ? text : PayloadText.base64(ByteBuffer.wrap(preview.start())),
                text != null ? "text" : "base64",
                truncated);
    }
}
