package io.mainstay.head.http.router;

import java.util.List;

/// Declares admin API routes. `AdminModules` lists those of the standard program; the domain of an added module
/// registers its own in the node's services.
public interface AdminRouteSource {

    List<AdminRoute> routes(AdminContext context);
}
