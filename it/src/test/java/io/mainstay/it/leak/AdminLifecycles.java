package io.mainstay.it.leak;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mainstay.it.transactions.SeataWireClient;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import java.time.Duration;

/// The lifecycles of the resources that are managed over HTTP.
final class AdminLifecycles {

    private AdminLifecycles() {}

    static void user(Tenant tenant, String name) throws Exception {
        tenant.admin(
                "PUT users/" + name,
                "{'role':'OPERATOR','password':'%s'}".formatted(Tenant.PASSWORD));
        tenant.admin("PUT users/" + name + "/tokens/" + name, "");
        tenant.admin("PUT access-keys/" + name, "{'user':'%s'}".formatted(name));
        tenant.admin(
                "PUT messaging/permissions/" + name, "{'configure':'.*','write':'.*','read':'.*'}");
        tenant.admin("PUT messaging/user-limits/" + name + "/max-connections", "{'most':5}");
        tenant.admin(
                "PUT messaging/quotas", "{'user':'%s','producerByteRate':1000000}".formatted(name));
        Tenant user = tenant.as(name, "default");
        user.amqp().close();
        user.http("http", "GET /api/v1/overview", "");
        tenant.admin("PUT messaging/quotas", "{'user':'%s'}".formatted(name));
        tenant.admin("DELETE users/" + name, "");
        tenant.admin("PUT role-mappings/ldap:" + name, "{'role':'VIEWER'}");
        tenant.admin("DELETE role-mappings/ldap:" + name, "");
    }

    /// Deletes a virtual host with all its contents.
    static void vhost(Tenant tenant, String name) throws Exception {
        tenant.admin("PUT messaging/vhosts/" + name, "{}");
        tenant.admin("PUT messaging/vhost-limits/" + name + "/max-queues", "{'most':5}");
        try (Connection connection = tenant.as(Tenant.ROOT, name).amqp()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(name, true, false, false, null);
            QueueLifecycles.publish(channel, "", name, 3);
        }
        tenant.admin("DELETE messaging/vhosts/" + name, "");
    }

    /// One at a time, because concurrent changes of the routes conflict.
    static synchronized void route(Tenant tenant, String name) throws Exception {
        tenant.inNamespace(
                "PUT gateway/routes/" + name,
                "{'uri':'no://op','predicates':['Path=/%s'],'filters':['Respond=200,ok']}"
                        .formatted(name));
        Conditions.await(
                "the route",
                Duration.ofSeconds(30),
                () ->
                        TestHttp.get("http://" + tenant.address("gateway") + "/" + name).status()
                                == 200);
        tenant.inNamespace("DELETE gateway/routes/" + name, "");
    }

    static void job(Tenant tenant, String name) throws Exception {
        tenant.inNamespace(
                "PUT jobs/" + name,
                "{'schedule':'2099-01-01T00:00:00Z','target':'http://127.0.0.1:1/%s'}"
                        .formatted(name));
        tenant.inNamespace("DELETE jobs/" + name, "");
        String subscriber = "?topic=%s&url=http://127.0.0.1:1/%1$s".formatted(name);
        tenant.http("dtm", "GET /api/dtmsvr/subscribe" + subscriber, "");
        tenant.http("dtm", "DELETE /api/dtmsvr/topic/" + name, "");
    }

    static void transaction(Tenant tenant, String name) throws Exception {
        // An ended transaction keeps its namespace from being deleted for at least a minute.
        if (tenant.user().equals(Tenant.ROOT)) {
            String transaction = "{'gid':'%s','trans_type':'tcc'}".formatted(name);
            tenant.http("dtm", "POST /api/dtmsvr/prepare", transaction);
            tenant.http("dtm", "POST /api/dtmsvr/submit", transaction);
        }
    }

    static void seataClient(Tenant tenant, String name) throws Exception {
        String tokens = "users/" + tenant.user() + "/tokens/" + name;
        String token = tenant.admin("PUT " + tokens, "").path("token").asString();
        try (SeataWireClient seata = new SeataWireClient(tenant.node().seataPort())) {
            assertThat(seata.registerRm(name, name, "ak=" + token)).isTrue();
        }
        tenant.admin("DELETE " + tokens, "");
    }

    static void lock(Tenant tenant, String name) throws Exception {
        String session =
                tenant.inNamespace("POST coordination/sessions", "{}").path("session").asString();
        String holder = "{'session':'%s'}".formatted(session);
        tenant.inNamespace("PUT coordination/locks/" + name, holder);
        tenant.inNamespace("PUT coordination/groups/" + name + "-group", holder);
        tenant.inNamespace(
                "PUT coordination/barriers/" + name + "-barrier",
                holder.replace("}", ",'size':1}"));
        tenant.inNamespace("DELETE coordination/sessions/" + session, "");
        tenant.inNamespace("POST coordination/filters/" + name, "{'add':['a'],'expected':100}");
        tenant.inNamespace("DELETE coordination/filters/" + name, "");
        tenant.inNamespace("POST coordination/counters/" + name, "{'add':1}");
        tenant.inNamespace("POST coordination/counters/" + name, "{'add':-1}");
        tenant.inNamespace("PUT coordination/caches/" + name + "/key", "{'value':'v'}");
        tenant.inNamespace("DELETE coordination/caches/" + name + "/key", "");
        if (tenant.user().equals(Tenant.ROOT)) {
            // A removed entry stays until its TTL has passed, or its namespace is deleted.
            tenant.inNamespace(
                    "DELETE coordination/znodes?all=true&path=/mainstay/cache/" + name, "");
        }
    }
}
