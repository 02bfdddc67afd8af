package io.mainstay.configuration.api;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

/// The meaning of the Nacos namespace id `default`. It is a namespace of its own in a new cluster. In one from before 0.5.0, it is an alias of `public` until a namespace
/// with that id is created. Removing that namespace makes it an alias in both.
///
/// @param aliasUsedMs the Unix time of the last recorded use as an alias; 0 if none
@Encoded
public record NacosDefaultId(boolean isSeparate, long aliasUsedMs) {
    public static final FieldCodec<NacosDefaultId> CODEC = FieldCodec.of(NacosDefaultId.class);
    public static final NacosDefaultId UNUSED = new NacosDefaultId(false, 0);
    public static final NacosDefaultId SEPARATE = new NacosDefaultId(true, 0);

    public String namespace() {
        return isSeparate ? NamespaceName.NACOS_DEFAULT : NamespaceName.DEFAULT;
    }
}
