package io.mainstay.transactions.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpInputMessage;
import org.springframework.http.HttpOutputMessage;
import org.springframework.http.MediaType;
import org.springframework.http.converter.GenericHttpMessageConverter;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.http.converter.SmartHttpMessageConverter;
import org.springframework.web.client.RestTemplate;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/// Converts values to and from JSON with whichever library Spring detects, because Spring Boot 3
/// and 4 use different ones.
final class SpringJsonCodec {

    private final HttpMessageConverter<Object> converter;

    @SuppressWarnings("unchecked")
    SpringJsonCodec() {
        this.converter =
                (HttpMessageConverter<Object>)
                        new RestTemplate()
                                .getMessageConverters().stream()
                                        .filter(
                                                each ->
                                                        each.canWrite(
                                                                LinkedHashMap.class,
                                                                MediaType.APPLICATION_JSON))
                                        .findFirst()
                                        .orElseThrow(
                                                () ->
                                                        new IllegalStateException(
                                                                "Sagas and the outbox require Jackson on the class path"));
    }

    String write(Object value, Type type) {
        BufferedOutputMessage out = new BufferedOutputMessage();
        try {
            if (converter instanceof GenericHttpMessageConverter<Object> generic) {
                generic.write(value, type, MediaType.APPLICATION_JSON, out);
            } else if (converter instanceof SmartHttpMessageConverter<Object> smart) {
                smart.write(
                        value,
                        ResolvableType.forType(type),
                        MediaType.APPLICATION_JSON,
                        out,
                        Map.of());
            } else {
                converter.write(value, MediaType.APPLICATION_JSON, out);
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "Cannot serialize %s as JSON".formatted(type.getTypeName()), e);
        }
        return out.bytes.toString(StandardCharsets.UTF_8);
    }

    @Nullable Object read(String json, Type type) throws IOException {
        StringInputMessage in = new StringInputMessage(json);
        if (converter instanceof GenericHttpMessageConverter<Object> generic) {
            return generic.read(type, null, in);
        }
        if (converter instanceof SmartHttpMessageConverter<Object> smart) {
            return smart.read(ResolvableType.forType(type), in, Map.of());
        }
        return converter.read(Object.class, in);
    }

    private static final class BufferedOutputMessage implements HttpOutputMessage {
        private final HttpHeaders headers = new HttpHeaders();
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        @Override
        public OutputStream getBody() {
            return bytes;
        }

        @Override
        public HttpHeaders getHeaders() {
            return headers;
        }
    }

    private static final class StringInputMessage implements HttpInputMessage {
        private final HttpHeaders headers = new HttpHeaders();
        private final byte[] bytes;

        StringInputMessage(String json) {
            bytes = json.getBytes(StandardCharsets.UTF_8);
            headers.setContentType(MediaType.APPLICATION_JSON);
        }

        @Override
        public InputStream getBody() {
            return new ByteArrayInputStream(bytes);
        }

        @Override
        public HttpHeaders getHeaders() {
            return headers;
        }
    }
}
