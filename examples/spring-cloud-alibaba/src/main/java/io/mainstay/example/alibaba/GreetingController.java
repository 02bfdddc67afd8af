package io.mainstay.example.alibaba;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/// Spring creates this bean again when the document `greetings.yaml` changes.
@RestController
@RefreshScope
public class GreetingController {
    private final String greeting;

    GreetingController(@Value("${greeting} from ${server.port}") String greeting) {
        this.greeting = greeting;
    }

    @GetMapping("/greeting")
    public String greeting() {
        return greeting;
    }
}
