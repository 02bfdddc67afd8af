package io.mainstay.head.http.transactions;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.ResourceType;
import io.mainstay.access.api.SecretRedactor;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.NamedJson;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.JobScheduler;
import io.mainstay.transactions.api.ScheduledJob;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// `/api/v1/jobs`: manages jobs, which call a service on a schedule.
///
/// @param transactions `null` if this node does not run them
record JobCalls(
        @Nullable GlobalTransactionCoordinator transactions, QueueTargetGuard queueTargets) {

    private static final int BODY_BYTES = 256 << 10;

    private interface JobHandler {
        void run(JobScheduler jobs, AdminRequest request) throws BadRequestException;
    }

    List<AdminRoute> routes() {
        return List.of(
                route(
                        HttpMethod.GET,
                        "",
                        AdminPermission.inRequestedNamespace(Action.INSPECT, ResourceType.JOB),
                        ResponseType.pageOf(JobJson.class),
                        JobCalls::list),
                route(
                        HttpMethod.GET,
                        "/{job}",
                        AdminPermission.inRequestedNamespace(Action.INSPECT, ResourceType.JOB),
                        ResponseType.of(JobJson.class),
                        JobCalls::show),
                route(
                        HttpMethod.PUT,
                        "/{job}",
                        AdminPermission.inRequestedNamespace(Action.OPERATE, ResourceType.JOB),
                        ResponseType.of(NamedJson.class),
                        this::put),
                route(
                        HttpMethod.DELETE,
                        "/{job}",
                        AdminPermission.inRequestedNamespace(Action.OPERATE, ResourceType.JOB),
                        ResponseType.of(NamedJson.class),
                        JobCalls::remove),
                route(
                        HttpMethod.POST,
                        "/resolve",
                        AdminPermission.inRequestedNamespace(Action.OPERATE, ResourceType.JOB),
                        ResponseType.of(ResolutionJson.class),
                        JobCalls::resolve));
    }

    private AdminRoute route(
            HttpMethod method,
            String subPath,
            AdminPermission permission,
            ResponseType response,
            JobHandler handler) {
        return new AdminRoute(
                method,
                "/api/v1/jobs" + subPath,
                permission,
                response,
                request -> {
                    if (transactions == null) {
                        TransactionRoutes.rejectAbsent(request, "jobs");
                    } else {
                        handler.run(transactions.in(request.namespace()).jobs(), request);
                    }
                });
    }

    private static void list(JobScheduler service, AdminRequest request) {
        SecretRedactor redactor = SecretRedactor.of(request.principal());
        request.whenDone(
                service.all(),
                jobs ->
                        ListPager.of(JobJson.class, JobJson::name)
                                .respond(
                                        request,
                                        jobs.stream()
                                                .map(job -> JobJson.of(job, redactor))
                                                .toList()));
    }

    private static void show(JobScheduler service, AdminRequest request) {
        String name = request.pathParam(0);
        request.whenDone(
                service.all(),
                jobs -> {
                    for (ScheduledJob job : jobs) {
                        if (job.name().equals(name)) {
                            SecretRedactor redactor = SecretRedactor.of(request.principal());
                            // The version is a hash, against which guesses of a secret could be
                            // tested.
                            if (redactor != SecretRedactor.SECRETS) {
                                request.setVersion(job.version());
                            }
                            request.respond(200, JobJson.of(job, redactor));
                            return;
                        }
                    }
                    request.respondError(404, "no-job", "job " + name + " not found", "");
                });
    }

    private record JobBody(
            String schedule,
            @Default(text = "UTC") String zone,
            String target,
            @Default(text = "{}") String payload) {}

    private void put(JobScheduler service, AdminRequest request) {
        request.readBody(
                BODY_BYTES,
                JobBody.class,
                body -> {
                    ScheduledJob job =
                            new ScheduledJob(
                                    request.pathParam(0),
                                    body.schedule(),
                                    body.zone(),
                                    body.target(),
                                    body.payload(),
                                    request.principal().name(),
                                    ScheduledJob.NEVER,
                                    0,
                                    "");
                    if (queueTargets.authorize(request, job.target())) {
                        service.putIf(
                                request.condition(),
                                job,
                                auditedResponder(request, "job " + job.name()));
                    }
                });
    }

    private static void remove(JobScheduler service, AdminRequest request)
            throws BadRequestException {
        String name = request.pathParam(0);
        service.remove(name, auditedResponder(request, "removal of job " + name));
    }

    private record ResolveBody(String action, List<String> names) {}

    private static void resolve(JobScheduler service, AdminRequest request) {
        request.readBody(
                BulkResolution.MAX_BODY_BYTES,
                ResolveBody.class,
                body -> {
                    boolean runs = BulkResolution.isFirstAction(body.action(), "run", "skip");
                    BulkResolution.run(
                            request,
                            body.action() + " of job",
                            body.names(),
                            (name, done) -> service.resolve(name, runs, done::accept));
                });
    }

    /// Audits the request now, and returns a callback that audits the outcome and responds.
    private static Consumer<Result<Result.Empty>> auditedResponder(
            AdminRequest request, String change) throws BadRequestException {
        String action = change + AdminAuditLog.namespaceSuffix(request.namespace());
        AdminAuditLog.log(request.principal(), action, "requested");
        return request.onLoop(
                outcome -> {
                    // Omit the reason, which may quote a target URL with credentials.
                    AdminAuditLog.log(
                            request.principal(),
                            action,
                            outcome.isApplied() ? outcome : outcome.getClass().getSimpleName());
                    respond(request, outcome);
                });
    }

    private static void respond(AdminRequest request, Result<Result.Empty> outcome) {
        String name = request.pathParam(0);
        if (outcome.isRejectedAs(Result.Kind.NOT_FOUND)) {
            request.respondError(404, "no-job", "job not found: '" + name + "'", "");
        } else if (outcome instanceof Result.Rejected(var reason, String message)
                && !(reason instanceof WriteCondition.Failure)) {
            request.respondError(AdminRequest.statusOf(reason.kind()), "refused", message, "");
        } else {
            request.respondTo(outcome, _ -> request.respond(200, new NamedJson(name)));
        }
    }
}
