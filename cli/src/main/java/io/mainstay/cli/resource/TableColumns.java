package io.mainstay.cli.resource;

import io.mainstay.cli.CliJson;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The columns of a verb's table, each with a title and a field of the items.
final class TableColumns {

    private final List<String> titles = new ArrayList<>();
    private final List<String> fields = new ArrayList<>();
    private final Map<String, CellFormat> formats = new HashMap<>();

    /// @param columns each a field, or `title=field`
    TableColumns(List<String> columns) {
        for (String column : columns) {
            int equals = column.indexOf('=');
            titles.add(equals < 0 ? column : column.substring(0, equals));
            fields.add(column.substring(equals + 1));
        }
    }

    List<String> fields() {
        return fields;
    }

    void setFormat(String field, CellFormat format) {
        if (!fields.contains(field)) {
            throw new IllegalArgumentException("No column shows the field " + field);
        }
        formats.put(field, format);
    }

    TextTable table(List<?> items) {
        TextTable table = new TextTable(titles.toArray(new String[0]));
        for (Object item : items) {
            @Nullable Object[] cells = new Object[fields.size()];
            for (int i = 0; i < cells.length; i++) {
                Object value = CliJson.member(item, fields.get(i));
                CellFormat format = formats.get(fields.get(i));
                cells[i] = format == null ? value : format.apply(value);
            }
            table.row(cells);
        }
        return table;
    }
}
