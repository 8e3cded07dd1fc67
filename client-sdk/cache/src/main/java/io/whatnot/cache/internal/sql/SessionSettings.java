package io.whatnot.cache.internal.sql;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Tells the settings of a connection that can choose a tenant's data from those that only tune the database. */
final class SessionSettings {
    private static final Set<String> CHOOSING = Set.of(
            "search_path", "schema", "current_schema", "catalog", "role", "authorization", "session_authorization");

    /** Any other name with a dot is an application's own, as row-level security needs it. */
    private static final Pattern OF_EXTENSION =
            Pattern.compile("pg_.*|hnsw|ivfflat|auto_explain|citus|timescaledb|postgis|plpgsql|pgaudit");

    private static final Pattern SET_CONFIG = Pattern.compile("set_config\\s*+\\(\\s*+(?:'(\\w++)(\\.)?)?");

    private SessionSettings() {}

    /** @param head the first tokens of a statement */
    static boolean mayChooseTenant(List<String> head) {
        boolean isSetting = head.get(0).equals("set") || (head.get(0).equals("alter") && head.indexOf("session") == 1);
        List<String> name = head.subList(0, Math.min(4, head.size()));
        int dot = name.indexOf(".");
        return head.get(0).equals("use")
                || (isSetting
                        && !name.contains("@")
                        && (dot > 0 ? isOwn(name.get(dot - 1)) : name.stream().anyMatch(CHOOSING::contains)));
    }

    /** For PostgreSQL's function {@code set_config}. A name that is a parameter may be any. */
    static boolean mayChooseTenant(String sql) {
        return SET_CONFIG
                .matcher(sql.toLowerCase(Locale.ROOT))
                .results()
                .anyMatch(call -> call.group(1) == null
                        || (call.group(2) == null ? CHOOSING.contains(call.group(1)) : isOwn(call.group(1))));
    }

    private static boolean isOwn(String prefix) {
        return !OF_EXTENSION.matcher(prefix).matches();
    }
}
