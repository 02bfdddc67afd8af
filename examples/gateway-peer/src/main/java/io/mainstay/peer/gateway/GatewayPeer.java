package io.mainstay.peer.gateway;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/// An uncustomized Spring Cloud Gateway. Pass its routes with
/// `--spring.config.additional-location`.
@SpringBootApplication
public class GatewayPeer {

    public static void main(String[] arguments) {
        SpringApplication.run(GatewayPeer.class, arguments);
    }
}
