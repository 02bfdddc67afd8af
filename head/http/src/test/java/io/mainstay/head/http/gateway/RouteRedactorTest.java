package io.mainstay.head.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.gateway.plan.Clause;

import org.junit.jupiter.api.Test;

import java.util.LinkedHashMap;
import java.util.List;

class RouteRedactorTest {

    @Test
    void readOnlyUserSeesNamesButNoValues() {
        RouteRedactor veil = RouteRedactor.of(new Principal("ann", Role.VIEWER));
        assertThat(veil.redactClause(Clause.of("SetRequestHeader=X-Key, s3cret")))
                .isEqualTo("SetRequestHeader=X-Key,***");
        assertThat(
                        veil.redactClause(
                                Clause.of("AddRequestHeadersIfNotPresent=X-Key:s3cret,X-B:s3cret")))
                .isEqualTo("AddRequestHeadersIfNotPresent=***,***");
        LinkedHashMap<String, String> named = new LinkedHashMap<>();
        named.put("value", "s3cret");
        named.put("name", "X-Key");
        assertThat(veil.redactClause(new Clause("AddRequestHeader", named)))
                .isEqualTo("AddRequestHeader=value: ***, name: X-Key");
        assertThat(veil.redactClause(Clause.of("StripPrefix=1"))).isEqualTo("StripPrefix=1");
        assertThat(
                        veil.redactChanges(
                                List.of("+ X-Key: s3cret", "+ GET /orders?key=s3cret", "- GET /a")))
                .containsExactly("+ X-Key: ***", "+ GET /orders?***", "- GET /a");
    }

    @Test
    void queryInAShownArgumentIsMasked() {
        RouteRedactor redactor = RouteRedactor.VALUES;
        String rewrite = "RewritePath=/a/?(?<rest>.*),/v1/${rest}";

        assertThat(redactor.redacts(Clause.of(rewrite))).isFalse();
        assertThat(redactor.redactClause(rewrite + "?key=s3cret")).isEqualTo(rewrite + "?***");
        assertThat(redactor.redactClause(Clause.of(rewrite + "?s3cret")))
                .isEqualTo(rewrite + "?***");
        assertThat(redactor.redactUrl("forward:/sorry?token=s3cret"))
                .isEqualTo("forward:/sorry?***");
        assertThat(redactor.redactChanges(List.of("+ GET /v1%3Fkey=s3cret")))
                .containsExactly("+ GET /v1?***");
    }

    @Test
    void userWhoCanChangeRoutesSeesValues() {
        RouteRedactor veil = RouteRedactor.of(new Principal("root", Role.OPERATOR));
        assertThat(veil.redactClause(Clause.of("SetRequestHeader=X-Key,s3cret")))
                .isEqualTo("SetRequestHeader=X-Key,s3cret");
        assertThat(veil.redactUrl("http://a/?key=s3cret")).isEqualTo("http://a/?key=s3cret");
    }

    @Test
    void readOnlyUserSeesNothingOfAScript() {
        assertThat(RouteRedactor.VALUES.redactClause("RequestScript=assert(key == 's3cret')"))
                .isEqualTo("RequestScript=***");
    }
}
