package io.whatnot.node;

import io.whatnot.core.input.Secrets;
import io.whatnot.core.model.PasswordHash;
import io.whatnot.core.wire.CertificateDates;
import io.whatnot.core.wire.CertifiedKey;
import io.whatnot.core.wire.PemFile;
import io.whatnot.node.access.JsonWebTokens;
import io.whatnot.node.access.RememberedUsers;
import io.whatnot.node.config.NamedFiles;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.members.fixed.folder.UsedFlag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Reads the files that a start would read, with the same readers, and collects their problems. It writes nothing. */
final class FileCheck {
    private final List<String> problems = new ArrayList<>();
    private final boolean startFollows;
    private final Consumer<String> warnings;

    private interface Reading {
        void read(Path file) throws IOException;
    }

    private FileCheck(boolean startFollows, Consumer<String> warnings) {
        this.startFollows = startFollows;
        this.warnings = warnings;
    }

    /** The problems, for {@code --check}. */
    static List<String> alone(NamedFiles files, Consumer<String> warnings) {
        return new FileCheck(false, warnings).check(files);
    }

    /** The problems, before a start touches the data folder. The start logs the warnings itself. */
    static List<String> beforeStart(NamedFiles files) {
        return new FileCheck(true, warning -> {}).check(files);
    }

    private List<String> check(NamedFiles files) {
        NodeConfig.Tls tls = files.tls();
        if (tls != null) {
            NodeCertificate rule = new NodeCertificate(tls.certificate(), files.cluster(), files.isAlone(), warnings);
            boolean hasCertificate = read("tls.certificate", tls.certificate(), file -> {
                List<X509Certificate> chain = PemFile.certificates(file);
                rule.check(chain.get(0));
                chain.forEach(each -> CertificateDates.problem("the certificate in " + file, each, Instant.now())
                        .ifPresent(warnings));
            });
            if (read("tls.key", tls.key(), PemFile::key) && hasCertificate) {
                read("tls.key", tls.key(), file -> CertifiedKey.read(tls.certificate(), file));
            }
            read("tls.authorities", tls.authorities(), PemFile::certificates);
        }
        NodeConfig.Access access = files.access();
        if (access != null && access.jwt() != null) {
            read("access.jwtKeys", access.jwt().keys(), JsonWebTokens::readKeys);
        }
        if (access != null && access.passwordFile() != null && !keepsUsers(files)) {
            read("access.passwordFile", access.passwordFile(), FileCheck::readPassword);
        }
        return problems;
    }

    /** Does not hash it, which would delay the start. */
    private static void readPassword(Path file) throws IOException {
        if (Secrets.read(file).length() > PasswordHash.PASSWORD_MAX) {
            throw new IOException("the first line of " + file + " is too long: a password has at most "
                    + PasswordHash.PASSWORD_MAX + " characters");
        }
    }

    /** Once users are stored, a start does not read the first password, and its file may be gone. */
    private static boolean keepsUsers(NamedFiles files) {
        Path data = files.data();
        return data != null && RememberedUsers.areIn(data) && !(files.fresh() && freshErases(data));
    }

    private static boolean freshErases(Path data) {
        try {
            return !UsedFlag.fresh(data).isUsed("");
        } catch (IOException damaged) { // the start reports it
            return false;
        }
    }

    /** Returns whether the file is valid and can be read again. A pipe can be read only once, so it is left to the start. */
    private boolean read(String setting, Path file, Reading reading) {
        boolean isPipe = Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
        if (isPipe && startFollows) {
            return false;
        }
        try {
            reading.read(file);
            return !isPipe;
        } catch (IOException | IllegalArgumentException e) {
            problems.add(setting + ": " + e.getMessage());
            return false;
        }
    }
}
