package io.mainstay.head.http.router;

import io.mainstay.access.api.Action;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.table.Table;
import io.mainstay.common.table.Tables;
import io.vertx.core.http.HttpMethod;

import java.util.List;
import java.util.function.Consumer;

/// The four routes of a [Table]: list, get, put and delete. A row's JSON is its record. Writes are audited, and
/// honour `If-None-Match: *` and `If-Match`. A user that is bound to namespaces has no access.
public final class TableRoutes<V extends Record & Table.Row> {

    /// JSON may need six characters for one byte.
    private static final int MAX_BODY_BYTES = 8 * Table.MAX_ROW_BYTES;

    private final AdminContext context;
    private final Table<V> table;
    private final RecordBinder<V> binder;

    private TableRoutes(AdminContext context, Table<V> table) {
        this.context = context;
        this.table = table;
        this.binder = new RecordBinder<>(table.type());
    }

    /// @param path the path of the list; that of a row adds `/{name}`
    public static <V extends Record & Table.Row> AdminRouteSource of(
            Table<V> table, String path, Action readAction, Action writeAction) {
        AdminPermission read = AdminPermission.acrossNamespaces(readAction);
        AdminPermission write = AdminPermission.acrossNamespaces(writeAction);
        return context -> {
            TableRoutes<V> routes = new TableRoutes<>(context, table);
            String row = path + "/{name}";
            ResponseType named = ResponseType.of(NamedJson.class);
            return List.of(
                    new AdminRoute(
                            HttpMethod.GET,
                            path,
                            read,
                            ResponseType.pageOf(table.type()),
                            routes::list),
                    new AdminRoute(
                            HttpMethod.GET, row, read, ResponseType.of(table.type()), routes::get),
                    new AdminRoute(HttpMethod.PUT, row, write, named, routes::put),
                    new AdminRoute(HttpMethod.DELETE, row, write, named, routes::delete));
        };
    }

    private Tables tables() {
        return context.get(Tables.class);
    }

    private void list(AdminRequest request) {
        ListPager<V, V> pager = ListPager.of(table.type(), row -> row.name());
        tables().list(
                        table,
                        request.onLoop(
                                result ->
                                        request.respondTo(
                                                result, rows -> pager.respond(request, rows))));
    }

    private void get(AdminRequest request) {
        tables().get(
                        table,
                        request.pathParam(0),
                        request.onLoop(
                                result ->
                                        request.respondTo(
                                                result,
                                                found -> {
                                                    request.setVersion(found.version());
                                                    request.respond(200, found.row());
                                                })));
    }

    private void put(AdminRequest request) throws BadRequestException {
        WriteCondition condition = request.condition();
        request.readBody(
                MAX_BODY_BYTES,
                body ->
                        tables().put(
                                        table,
                                        binder.bind(body, request.pathParam(0)),
                                        condition,
                                        responder(request, "change")));
    }

    private void delete(AdminRequest request) throws BadRequestException {
        tables().remove(
                        table,
                        request.pathParam(0),
                        request.condition(),
                        responder(request, "removal"));
    }

    private Consumer<Result<Result.Empty>> responder(AdminRequest request, String action) {
        String name = request.pathParam(0);
        return request.audited(
                "%s of %s %s".formatted(action, table.noun(), name),
                result ->
                        request.respondTo(result, _ -> request.respond(200, new NamedJson(name))));
    }
}
