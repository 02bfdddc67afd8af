package io.mainstay.head.nacos.config;

import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.head.nacos.transport.NacosCall;
import io.mainstay.head.nacos.wire.NacosFields;

import tools.jackson.core.JsonGenerator;

/// A document's name as a client spells it. A response must repeat that spelling of the default namespace, or
/// the client does not recognize the document.
record ConfigName(String tenant, String group, String dataId) {

    static ConfigName of(NacosFields fields) {
        String dataId = fields.required("dataId");
        return new ConfigName(tenantOf(fields), fields.required(groupField(fields)), dataId);
    }

    /// Accepts the parameter of any API version, so that a mix-up cannot select the default namespace.
    static String tenantOf(NacosFields fields) {
        return fields.string("tenant", fields.string("namespaceId"));
    }

    static String groupField(NacosFields fields) {
        return fields.has("groupName") ? "groupName" : "group";
    }

    DocumentKey key(NacosCall call) {
        return new DocumentKey(call.namespace(tenant), group, dataId);
    }

    void write(JsonGenerator out) {
        out.writeStringProperty("dataId", dataId)
                .writeStringProperty("group", group)
                .writeStringProperty("tenant", tenant);
    }
}
