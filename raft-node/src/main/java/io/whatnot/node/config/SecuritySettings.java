package io.whatnot.node.config;

import io.whatnot.core.wire.ClusterSecret;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that the settings for TLS and access control fit together. It does not open their files. */
final class SecuritySettings {
    private static final int USER_NAME_MAX = 128;

    private final SettingValues values;
    private final Problems problems;

    SecuritySettings(SettingValues values, Problems problems) {
        this.values = values;
        this.problems = problems;
    }

    /** All three files, or none. */
    NodeConfig.@Nullable Tls tls() {
        List<Setting> files = List.of(Setting.TLS_CERTIFICATE, Setting.TLS_KEY, Setting.TLS_AUTHORITIES);
        List<Setting> missing =
                files.stream().filter(file -> values.text(file).isEmpty()).toList();
        if (!values.text(Setting.TLS_CLIENTS).matches("optional|required")) {
            problems.add(values.origin(Setting.TLS_CLIENTS) + ": tls.clients is \"" + values.text(Setting.TLS_CLIENTS)
                    + "\"; write optional or required");
        }
        if (missing.size() == files.size()) {
            if (values.text(Setting.TLS_CLIENTS).equals("required")) {
                problems.add(values.origin(Setting.TLS_CLIENTS)
                        + ": tls.clients is required, but tls.certificate, tls.key and tls.authorities are not set;"
                        + " set them");
            }
            return null;
        }
        for (Setting file : missing) {
            problems.add(file.key() + " is not set, but another file for TLS is: " + file.meaning()
                    + " Set all three files, or none");
        }
        Path certificate = values.path(Setting.TLS_CERTIFICATE);
        Path key = values.path(Setting.TLS_KEY);
        Path authorities = values.path(Setting.TLS_AUTHORITIES);
        if (certificate == null || key == null || authorities == null) {
            return null;
        }
        return new NodeConfig.Tls(
                certificate, key, authorities, values.text(Setting.TLS_CLIENTS).equals("required"));
    }

    /** The secret in that text; null if it is wrong. */
    @Nullable
    ClusterSecret secret(String text, String cluster, boolean hasFiles) {
        if (hasFiles) {
            problems.add("both the secret (" + ClusterSecret.VARIABLE + ") and tls.certificate are set; remove one");
        }
        try {
            return ClusterSecret.parse(text).requireCluster(cluster);
        } catch (IllegalArgumentException e) {
            problems.add(String.valueOf(e.getMessage()));
            return null;
        }
    }

    NodeConfig.@Nullable Access access(boolean hasTls, boolean hasSecret) {
        List<String> administrators = Arrays.stream(
                        values.text(Setting.ADMINISTRATORS).split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
        NodeConfig.Jwt jwt = jwt();
        if (administrators.isEmpty()) {
            for (Setting other : List.of(Setting.PASSWORD_FILE, Setting.JWT_KEYS, Setting.AUDIT_LOG)) {
                if (!values.text(other).isEmpty()) {
                    problems.add(values.origin(other) + ": " + other.key()
                            + " is set, but access control is disabled: also set " + Setting.ADMINISTRATORS.key()
                            + " to the first administrators");
                }
            }
            return null;
        }
        for (String name : administrators) {
            if (name.length() > USER_NAME_MAX) {
                problems.add(values.origin(Setting.ADMINISTRATORS) + ": the user \"" + name + "\" has " + name.length()
                        + " characters; a name has at most " + USER_NAME_MAX);
            }
        }
        if (hasSecret) {
            administrators = Stream.concat(administrators.stream(), Stream.of(ClusterSecret.USER))
                    .distinct()
                    .toList();
        } else if (!hasTls) {
            problems.add(values.origin(Setting.ADMINISTRATORS)
                    + ": access.administrators is set, but tls.certificate is not: without TLS, others could"
                    + " read passwords and"
                    + " tokens on the network; see docs/servers/security.md");
        }
        return new NodeConfig.Access(
                administrators, values.path(Setting.PASSWORD_FILE), jwt, values.path(Setting.AUDIT_LOG));
    }

    /** All three settings, or none. */
    private NodeConfig.@Nullable Jwt jwt() {
        List<Setting> all = List.of(Setting.JWT_KEYS, Setting.JWT_ISSUER, Setting.JWT_AUDIENCE);
        List<Setting> missing =
                all.stream().filter(setting -> values.text(setting).isEmpty()).toList();
        Path keys = values.path(Setting.JWT_KEYS);
        if (missing.size() == all.size()) {
            return null;
        }
        for (Setting setting : missing) {
            problems.add(setting.key() + " is not set, but another setting for JSON Web Tokens is: " + setting.meaning()
                    + " Set all three, or none");
        }
        return keys == null
                ? null
                : new NodeConfig.Jwt(keys, values.text(Setting.JWT_ISSUER), values.text(Setting.JWT_AUDIENCE));
    }
}
