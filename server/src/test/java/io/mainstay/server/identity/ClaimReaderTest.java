package io.mainstay.server.identity;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.util.JSONObjectUtils;

import io.mainstay.access.api.ProviderResult;

import org.junit.jupiter.api.Test;

import java.util.List;

class ClaimReaderTest {

    private static String read(String userClaim, String groupsClaim, String json) throws Exception {
        ProviderResult result =
                new ClaimReader(userClaim, groupsClaim)
                        .readAccessToken(JSONObjectUtils.parse(json.replace('\'', '"')), 1);
        return result instanceof ProviderResult.Confirmed user
                ? user.user() + " " + user.subjects()
                : "rejected";
    }

    @Test
    void serviceAccountsOfCommonProvidersAreRecognized() throws Exception {
        for (String claims :
                List.of(
                        "{'sub':'app','client_id':'app'}",
                        "{'sub':'app','cid':'app'}",
                        "{'sub':'app@clients','azp':'app'}",
                        "{'sub':'7f','appid':'app','idtyp':'app'}",
                        "{'sub':'7f','azp':'app','client_id':'app','preferred_username':'service-account-app'}")) {
            assertThat(read("sub", "groups", claims))
                    .as(claims)
                    .isEqualTo("client:app [client:app]");
        }
    }

    @Test
    void userOfAClientIsNotItsServiceAccount() throws Exception {
        assertThat(
                        read(
                                "sub",
                                "groups",
                                "{'sub':'7f','azp':'app','preferred_username':'service-account-app'}"))
                .isEqualTo("oidc:7f []");
        for (String signIn : List.of("'auth_time':1", "'amr':['pwd']", "'sid':'1'", "'uid':'1'")) {
            assertThat(read("sub", "groups", "{'sub':'app','client_id':'app'," + signIn + "}"))
                    .isEqualTo("oidc:app []");
        }
    }

    @Test
    void groupsAreFoundByNameOrPath() throws Exception {
        assertThat(read("sub", "realm.roles", "{'sub':'a','realm':{'roles':['x',1,'y']}}"))
                .isEqualTo("oidc:a [oidc:x, oidc:y]");
        assertThat(
                        read(
                                "sub",
                                "https://example.org/groups",
                                "{'sub':'a','https://example.org/groups':'x'}"))
                .isEqualTo("oidc:a [oidc:x]");
    }

    @Test
    void userNeedsAUsableName() throws Exception {
        assertThat(read("email", "groups", "{'sub':'a'}")).isEqualTo("rejected");
        assertThat(read("email", "groups", "{'sub':'a','email':'a@b','email_verified':false}"))
                .isEqualTo("rejected");
        assertThat(read("sub", "groups", "{'sub':'a\\nb'}")).isEqualTo("rejected");
    }
}
