package io.mainstay.head.dtm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.head.web.UriAuthority;

import org.junit.jupiter.api.Test;

import java.net.URI;
import java.net.URISyntaxException;

class UriAuthorityTest {

    private static UriAuthority of(String address) throws URISyntaxException {
        return UriAuthority.of(new URI(address));
    }

    @Test
    void containerNamesAreAcceptedAsHosts() throws URISyntaxException {
        assertThat(of("http://shop_stock_1:8080/take"))
                .isEqualTo(new UriAuthority("shop_stock_1", 8080, ""));
        assertThat(of("https://orders/x")).isEqualTo(new UriAuthority("orders", 443, ""));
        assertThat(of("http://ann:secret@orders:81/"))
                .isEqualTo(new UriAuthority("orders", 81, "ann:secret"));
        assertThat(of("http://[::1]:81/")).isEqualTo(new UriAuthority("[::1]", 81, ""));
        assertThat(of("http://[::1]/")).isEqualTo(new UriAuthority("[::1]", 80, ""));
    }

    @Test
    void missingHostOrInvalidPortIsRejected() {
        assertThatThrownBy(() -> of("http:///x")).hasMessageContaining("missing host");
        assertThatThrownBy(() -> of("http://a_b:x/")).hasMessageContaining("invalid port 'x'");
        assertThatThrownBy(() -> of("http://a_b:99999/")).hasMessageContaining("99999");
    }
}
