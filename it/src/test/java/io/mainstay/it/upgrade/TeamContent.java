package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

/// A namespace with a quota, a user whose home it is, its topic and counter, and a network rule.
final class TeamContent implements ReleasedData.Content {

    private static String network(String part) {
        return part.equals(ReleasedData.TAIL) ? "192.0.2.0/24" : "198.51.100.0/24";
    }

    @Override
    public void write(NodeClients clients, String part) throws Exception {
        String team = "team-" + part;
        clients.api("PUT", "namespaces/" + team, "{'quotas':{'topics':1}}");
        clients.api(
                "PUT",
                "users/" + team,
                "{'role':'OPERATOR','namespaces':['%s'],'home':'%1$s','password':'%s'}"
                        .formatted(team, NodeClients.PASSWORD));
        clients.api(
                "PUT",
                "access",
                "{'open':['kafka'],'networks':['%s'],'role':'SERVICE','namespace':'%s'}"
                        .formatted(network(part), team));
        clients.api("PUT", "messaging/topics/own?namespace=" + team, "{}");
        clients.api("POST", "coordination/counters/own?namespace=" + team, "{'add':7}");
    }

    @Override
    public void verify(NodeClients clients, String part) throws Exception {
        String team = "team-" + part;
        assertThat(clients.get("users/" + team).get("home").asString()).isEqualTo(team);
        assertThat(clients.get("access").toString()).contains(network(part), team);
        assertThat(clients.get("coordination/counters/own?namespace=" + team).get("value").asInt())
                .isEqualTo(7);
        String topics = clients.node().httpUrl() + "/api/v1/messaging/topics";
        String login = NodeClients.basic(team);
        assertThat(NodeClients.send("GET", topics + "?namespace=" + team, "", login).body())
                .contains("\"own\"")
                .doesNotContain("compacted");
        assertThat(NodeClients.send("PUT", topics + "/more?namespace=" + team, "{}", login).body())
                .containsIgnoringCase("quota");
    }
}
