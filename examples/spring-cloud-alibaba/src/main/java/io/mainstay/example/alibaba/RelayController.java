package io.mainstay.example.alibaba;

import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/// Calls the service by name. It is not refresh-scoped: a refresh waits for a bean's running calls and
/// blocks new ones, so a call to this same instance would deadlock.
@RestController
public class RelayController {
    private final RestClient instances;

    RelayController(RestClient.Builder builder) {
        this.instances = builder.build();
    }

    /// Returns the greeting of the next instance.
    @GetMapping("/relay")
    public @Nullable String relay() {
        return instances.get().uri("http://greetings/greeting").retrieve().body(String.class);
    }
}
