package io.mainstay.gateway.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.file.RouteFileReader.ReadResult;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.RouterBuilder;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.util.Map;

class CustomFilterFilesTest {

    private static ReadResult add(RoutePlan current, String keys) {
        return RouteFileReader.read(
                "gw.yml",
                ("spring.cloud.gateway: {" + keys + "}").getBytes(StandardCharsets.UTF_8),
                Map.of(),
                current);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
        no://op    | RequestScript=if | script:1
        no://op    | {name: RequestScript, args: {source: return, namespace: other}} | 'namespace'
        no://op    | {name: RequestScript, args: {source: return, max-steps: 1000001}} | maxSteps
        no://op    | {name: RequestScript, args: {source: return, jwt.secret: s3cret}} | allowShortSecret
        no://op    | {name: RequestScript, args: {source: return, jwt.secret-base64: s3cret}} | secretBase64
        no://op    | {name: RequestScript, args: {source: return, jwt.issuer: a}} | jwt.issuer
        no://op    | {name: ResponseScript, args: {source: return, database: 1}} | database
        no://op    | IdempotencyKey, RequestScript=return | IdempotencyKey
        no://op    | {name: ForwardAuth, args: {uri: 'lb://a', response-headers: Content-Length}} | responseHeaders
        no://op    | 'ForwardAuth=forward:/a' | uri
        no://op    | StaticFiles=/srv | directory
        no://op    | 'StaticFiles=a, ../b' | fallback
        no://op    | 'SelectInstances=v, header:V' | lb://
        lb://a     | StaticFiles=a | no://op
        forward:/a | ResponseScript=return | ResponseScript
        grayLb://a | StripPrefix=1 | SelectInstances
        """)
    void unusableFilterIsRejectedByName(String uri, String filters, String name) {
        ReadResult result =
                add(
                        RoutePlan.EMPTY,
                        "routes: [{uri: '%s', filters: [%s]}]".formatted(uri, filters));

        assertThat(result.problems().toString()).contains(name).doesNotContain("s3cret");
    }

    @Test
    void routeThatReliesOnAScriptIsReported() {
        ReadResult result =
                add(
                        RoutePlan.EMPTY,
                        "routes: [{id: tagged, uri: 'lb://a', filters: ['RequestScript=-- respond(401)']}]");

        assertThat(result.problems()).isEmpty();
        assertThat(result.notes().toString()).contains("tagged");
    }

    @Test
    void addedFileCannotDropOneOfTwoDefaultScripts() {
        RoutePlan current =
                add(
                                RoutePlan.EMPTY,
                                "default-filters: [RequestScript=respond(403), RequestScript=return]")
                        .plan();

        assertThat(add(current, "default-filters: [RequestScript=return]").problems()).hasSize(1);
    }

    @Test
    void routeCannotChangeThePathBeforeADefaultScript() {
        RoutePlan plan =
                add(
                                RoutePlan.EMPTY,
                                "default-filters: [Compress, SaveSession, RequestScript=return], routes: [{uri: 'lb://a', filters: [SetPath=/login, 'RequireToken=https://issuer.example']}]")
                        .plan();

        assertThat(RouterBuilder.filterOrder(plan, plan.routes().getFirst()))
                .extracting(Clause::name)
                .containsSubsequence("RequestScript", "SetPath");
    }
}
