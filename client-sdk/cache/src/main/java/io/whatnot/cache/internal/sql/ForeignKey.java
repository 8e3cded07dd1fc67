package io.whatnot.cache.internal.sql;

import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * One column of a foreign key, with its rules as {@link DatabaseMetaData} has them.
 *
 * @param parentColumn in lower case
 */
public record ForeignKey(Schema.Table parent, String parentColumn, Schema.Table child, int onUpdate, int onDelete) {
    /** Takes the imported or the exported keys of a table, and closes them. */
    public static List<ForeignKey> readAll(ResultSet rows) throws SQLException {
        List<ForeignKey> keys = new ArrayList<>();
        try (rows) {
            while (rows.next()) {
                int rule = rows.getInt("UPDATE_RULE");
                // Oracle has no such rule, and 0 would mean a cascade.
                int onUpdate = rows.wasNull() ? DatabaseMetaData.importedKeyNoAction : rule;
                String column = String.valueOf(rows.getString("PKCOLUMN_NAME")).toLowerCase(Locale.ROOT);
                keys.add(new ForeignKey(
                        tableIn(rows, "PK"), column, tableIn(rows, "FK"), onUpdate, rows.getInt("DELETE_RULE")));
            }
        }
        return keys;
    }

    private static Schema.Table tableIn(ResultSet row, String side) throws SQLException {
        return new Schema.Table(
                row.getString(side + "TABLE_CAT"),
                row.getString(side + "TABLE_SCHEM"),
                row.getString(side + "TABLE_NAME"));
    }

    /** The changes of the parent that make this change of the child. */
    public Set<Change> causesOf(Change change) {
        Set<Change> causes = EnumSet.noneOf(Change.class);
        boolean deletes = onDelete == DatabaseMetaData.importedKeyCascade;
        if (change == Change.TRUNCATE) {
            causes.add(Change.TRUNCATE);
        }
        if (change == (deletes ? Change.DELETE : Change.UPDATE) && changesChild(onDelete)) {
            causes.add(Change.DELETE);
        }
        if (change == Change.UPDATE && changesChild(onUpdate)) {
            causes.add(Change.UPDATE);
        }
        return causes;
    }

    private static boolean changesChild(int rule) {
        return rule != DatabaseMetaData.importedKeyNoAction && rule != DatabaseMetaData.importedKeyRestrict;
    }
}
