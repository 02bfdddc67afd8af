package io.mainstay.messaging.topology.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.api.VhostProfile;

/// Encodes a [PutVhost] in the oldest of its two layouts that holds it.
public final class PutVhostCodec {

    public static final int WITH_DESCRIPTION = 9;
    public static final int WITH_PROFILE = 23;

    private PutVhostCodec() {}

    static boolean hasDescriptionOnly(PutVhost vhost) {
        return vhost.profile()
                .equals(VhostProfile.NONE.withDescription(vhost.profile().description()));
    }

    public static void write(FieldWriter out, PutVhost vhost) {
        VhostProfile profile = vhost.profile();
        out.number(hasDescriptionOnly(vhost) ? WITH_DESCRIPTION : WITH_PROFILE);
        out.text(vhost.name()).text(profile.description());
        if (!hasDescriptionOnly(vhost)) {
            FieldCodec.TEXT.writeAll(out, profile.tags());
            QueueView.Type type = profile.defaultQueueType();
            out.text(type == null ? "" : type.name());
        }
    }

    public static PutVhost read(FieldReader in, int tag) {
        if (tag == WITH_DESCRIPTION) {
            return new PutVhost(in.text(), in.text());
        }
        String name = in.text();
        VhostProfile profile =
                VhostProfile.NONE.withDescription(in.text()).withTags(FieldCodec.TEXT.readAll(in));
        String type = in.text();
        return new PutVhost(
                name,
                type.isEmpty()
                        ? profile
                        : profile.withDefaultQueueType(QueueView.Type.valueOf(type)));
    }
}
