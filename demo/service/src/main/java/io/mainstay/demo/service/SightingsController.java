package io.mainstay.demo.service;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/// Handles `GET /sightings`: the instances that this service currently sees, and the history of
/// changes.
@RestController
class SightingsController {
    private final Sightings sightings;

    SightingsController(Sightings sightings) {
        this.sightings = sightings;
    }

    @GetMapping("/sightings")
    Sightings.Report sightings() {
        return sightings.report();
    }
}
