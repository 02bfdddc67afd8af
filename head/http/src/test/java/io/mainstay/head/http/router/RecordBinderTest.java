package io.mainstay.head.http.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.List;

class RecordBinderTest {

    record Body(
            String name,
            @Default(text = "UTC") String zone,
            @Range(min = 1, max = Long.MAX_VALUE) @Default(number = -1) int count,
            @Default(flag = true) boolean durable,
            @Nullable Long rank,
            @Nullable List<String> tags) {}

    private static Body bind(String json) throws BadRequestException {
        return RecordBinder.bind(
                Body.class,
                JsonRequestBody.parse(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
    }

    private static void assertRejected(String json, String code) {
        assertThatThrownBy(() -> bind(json))
                .isInstanceOfSatisfying(
                        BadRequestException.class,
                        invalid -> assertThat(invalid.code()).isEqualTo(code));
    }

    @Test
    void absentAndNullFieldsGetTheirDefaults() throws BadRequestException {
        assertThat(bind("{'name':'a','zone':null}"))
                .isEqualTo(new Body("a", "UTC", -1, true, null, null));
    }

    @Test
    void emptyValuesAreNotAbsent() throws BadRequestException {
        assertThat(bind("{'name':'a','zone':'','count':1,'durable':false,'rank':0,'tags':[]}"))
                .isEqualTo(new Body("a", "", 1, false, 0L, List.of()));
    }

    @Test
    void errorCodeNamesTheInvalidField() {
        assertRejected("{}", "name");
        assertRejected("{'name':' '}", "name");
        assertRejected("{'name':'a','count':-1}", "count");
        assertRejected("{'name':'a','count':2147483648}", "count");
        assertRejected("{'name':'a','durable':1}", "durable");
        assertRejected("{'name':'a','other':1}", "field");
    }
}
