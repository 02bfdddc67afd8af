package io.mainstay.example.gateway;

import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;

/// A Feign client for any instance of the service `inventory`.
@FeignClient("inventory")
interface Inventory {

    /// @param by the instance that performed the step
    record Step(long order, String by) {}

    @PostMapping("/steps/{order}")
    Step step(@PathVariable("order") long order);
}
