package io.mainstay.head.http.messaging;

import io.mainstay.common.Result;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.NamedJson;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.api.XaBranch;
import io.mainstay.messaging.api.XaBranch.State;
import io.mainstay.messaging.xa.XaResourceManager;
import io.mainstay.messaging.xa.XaResourceManager.Caller;
import io.vertx.core.http.HttpMethod;

import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/// `/api/v1/messaging/jms/xa`: lists XA branches, and completes them in place of their transaction manager.
final class XaBranchCalls {
    private static final String PATH = "/api/v1/messaging/jms/xa";

    record XaBranchJson(String name, String xid, String user, String state, long createdMs) {
        static XaBranchJson of(XaBranch branch) {
            return new XaBranchJson(
                    branch.name(),
                    branch.xid().toString(),
                    branch.user(),
                    labelOf(branch.state()),
                    branch.createdMs());
        }
    }

    private XaBranchCalls() {}

    static List<AdminRoute> routes(MessagingCallSupport support) {
        return List.of(
                support.vhostRoute(
                        HttpMethod.GET,
                        PATH,
                        MessagingCallSupport.MONITOR,
                        ResponseType.pageOf(XaBranchJson.class),
                        XaBranchCalls::list),
                completion(support, HttpMethod.POST, State.COMMITTED),
                completion(support, HttpMethod.DELETE, State.ROLLED_BACK));
    }

    private static AdminRoute completion(
            MessagingCallSupport support, HttpMethod method, State outcome) {
        return support.vhostRoute(
                method,
                PATH + "/{name}",
                MessagingCallSupport.OPERATE,
                ResponseType.of(NamedJson.class),
                (request, messaging, vhost) -> {
                    if (VhostPermissionGuard.authorizeAllMessages(request, messaging, vhost)) {
                        withBranches(
                                request,
                                messaging,
                                vhost,
                                branches -> complete(request, messaging, branches, outcome));
                    }
                });
    }

    private static void list(AdminRequest request, Messaging messaging, VhostView vhost) {
        withBranches(
                request,
                messaging,
                vhost,
                branches ->
                        ListPager.of(XaBranchJson.class, each -> each.name() + " " + each.xid())
                                .respond(
                                        request, branches.stream().map(XaBranchJson::of).toList()));
    }

    private static void withBranches(
            AdminRequest request,
            Messaging messaging,
            VhostView vhost,
            Consumer<List<XaBranch>> then) {
        Consumer<List<XaBranch>> filter =
                all ->
                        then.accept(
                                all.stream()
                                        .filter(branch -> branch.vhost().equals(vhost.name()))
                                        .toList());
        if (messaging.xa() instanceof XaResourceManager manager) {
            manager.list(request.onLoop(listed -> request.respondTo(listed, filter)));
        } else {
            then.accept(List.of());
        }
    }

    private static void complete(
            AdminRequest request, Messaging messaging, List<XaBranch> branches, State outcome) {
        String name = request.pathParam(0);
        XaBranch branch =
                branches.stream().filter(each -> each.name().equals(name)).findFirst().orElse(null);
        if (branch == null || !(messaging.xa() instanceof XaResourceManager manager)) {
            MessagingCallSupport.respondNotFound(request, "XA branch '%s'".formatted(name));
            return;
        }
        Consumer<Result<State>> respond =
                request.audited(
                        "%s of XA branch %s"
                                .formatted(
                                        outcome == State.COMMITTED ? "commit" : "rollback",
                                        branch.xid()),
                        result ->
                                request.respondTo(
                                        result, _ -> request.respond(200, new NamedJson(name))));
        Consumer<Result<State>> done =
                result -> respond.accept(result.flatMap(state -> require(outcome, state)));
        if (outcome == State.COMMITTED) {
            manager.commit(Caller.of(branch), false, done);
        } else if (branch.state() == State.IDLE || branch.state() == State.FAILED) {
            manager.fail(Caller.of(branch), done);
        } else {
            manager.rollback(Caller.of(branch), done);
        }
    }

    private static Result<State> require(State outcome, State state) {
        return outcome == (state == State.FAILED ? State.ROLLED_BACK : state)
                ? new Result.Applied<>(state)
                : new Result.Rejected<>(Result.Kind.CONFLICT, "The XA branch is " + labelOf(state));
    }

    private static String labelOf(State state) {
        return state.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
