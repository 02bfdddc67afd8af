package io.mainstay.peer;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.netflix.eureka.server.EnableEurekaServer;

/// A standalone Spring Eureka server, set up as in its guide: one node that does not register with
/// a peer.
@SpringBootApplication
@EnableEurekaServer
public class EurekaPeer {

    public static void main(String[] arguments) {
        SpringApplication.run(EurekaPeer.class, arguments);
    }
}
