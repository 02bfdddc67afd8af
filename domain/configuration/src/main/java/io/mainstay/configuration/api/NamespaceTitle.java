package io.mainstay.configuration.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

/// The display name of a namespace, whose own name is often a UUID when it comes from Nacos.
@Encoded
public record NamespaceTitle(String namespace, String title, String description) {

    public static final FieldCodec<NamespaceTitle> CODEC = FieldCodec.of(NamespaceTitle.class);
}
