package io.mainstay.head.http.coordination;

import java.util.List;

/// Generated ids.
record IdsJson(List<String> ids) {}
