package io.mainstay.head.http;

import io.mainstay.transactions.api.ScheduledJob;
import io.mainstay.transactions.api.JobOutcome;
import io.mainstay.transactions.api.JobScheduler;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `/api/v1/jobs`: calls to services at set times.
///
/// @param jobs `null`: this node has none
record JobCalls(@Nullable JobScheduler jobs) {

    private static final int BODY_BYTES = 256 << 10;

    private interface Served {
        void run(JobScheduler jobs, AdminRequest request) throws BadRequestException;
    }

    List<Route> routes() {
        return List.of(
                route(HttpMethod.GET, "", Right.READ, JobCalls::list),
                route(HttpMethod.PUT, "/{job}", Right.CHANGE, JobCalls::put),
                route(HttpMethod.DELETE, "/{job}", Right.CHANGE, JobCalls::remove));
    }

    private Route route(HttpMethod method, String below, Right right, Served call) {
        return new Route(
                method,
                "/api/v1/jobs" + below,
                right,
                request -> {
                    if (jobs == null) {
                        request.error(503, "jobs", "this node serves no jobs", "");
                    } else {
                        call.run(jobs, request);
                    }
                });
    }

    private static void list(JobScheduler served, AdminRequest request) {
        request.answer(200, Map.of("items", served.all().stream().map(JobCalls::fields).toList()));
    }

    private static Map<String, @Nullable Object> fields(ScheduledJob job) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("name", job.name());
        fields.put("schedule", job.schedule());
        fields.put("zone", job.zone());
        fields.put("target", job.target());
        fields.put("payload", job.payload());
        fields.put("next", job.nextMs() == ScheduledJob.NEVER ? null : text(job.nextMs()));
        fields.put("last", job.lastMs() == 0 ? null : text(job.lastMs()));
        fields.put("lastTransaction", job.lastGid());
        return fields;
    }

    private static String text(long unixMs) {
        return Instant.ofEpochMilli(unixMs).toString();
    }

    private static void put(JobScheduler served, AdminRequest request) {
        request.body(
                BODY_BYTES,
                body -> {
                    ScheduledJob wish =
                            new ScheduledJob(
                                    request.name(0),
                                    body.neededText("schedule"),
                                    body.text("zone", "UTC"),
                                    body.neededText("target"),
                                    body.text("payload", "{}"),
                                    request.principal().name(),
                                    ScheduledJob.NEVER,
                                    0,
                                    "");
                    body.noOthers();
                    change(request, "job " + wish.name() + " is set");
                    served.put(wish, request.onLoop(outcome -> answer(request, outcome)));
                });
    }

    private static void remove(JobScheduler served, AdminRequest request) {
        change(request, "job " + request.name(0) + " is removed");
        served.remove(request.name(0), request.onLoop(outcome -> answer(request, outcome)));
    }

    private static void change(AdminRequest request, String what) {
        Audit.note(request.principal(), what, "asked for");
    }

    private static void answer(AdminRequest request, JobOutcome outcome) {
        switch (outcome) {
            case JobOutcome.Done _ -> request.answer(200, Map.of("name", request.name(0)));
            case JobOutcome.NotFound _ ->
                    request.error(404, "no-job", "there is no job '" + request.name(0) + "'", "");
            case JobOutcome.Rejected(boolean passing, String why) ->
                    request.error(passing ? 503 : 400, "refused", why, "");
            case JobOutcome.Unknown(String why) ->
                    request.error(503, "UNKNOWN", why, "the same call again");
        }
    }
}
