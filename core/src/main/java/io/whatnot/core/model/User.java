package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A named person or program that authenticates with a certificate, a token or a password.
 *
 * @param name the user name: the common name in the certificate's subject, or the subject of the token
 * @param roles the names of the user's roles, sorted
 * @param password the password hash; null if the user has no password
 */
@Internal
public record User(
        String name, List<String> roles, @Nullable PasswordHash password) {
    /** The longest name of a user, in characters. */
    public static final int NAME_MAX = 128;
    /** The maximum number of roles per user. */
    public static final int ROLES_MAX = 20;

    public User {
        checkName(name);
        roles = roles.stream().sorted().distinct().toList();
        Rules.between("number of roles", roles.size(), 0, ROLES_MAX);
    }

    /** Control characters, soft hyphens, and zero-width or direction marks. Listed explicitly because JDKs differ. */
    private static boolean isInvisible(int character) {
        return character < 0x20
                || (character >= 0x7f && character < 0xa0)
                || character == 0xad
                || (character >= 0x200b && character <= 0x200f)
                || (character >= 0x2028 && character <= 0x202e)
                || (character >= 0x2060 && character <= 0x206f)
                || character == 0xfeff;
    }

    /** Validates a user name. */
    static void checkName(String name) {
        Rules.text("name of the user", name, NAME_MAX);
        if (!name.equals(name.strip()) || name.chars().anyMatch(User::isInvisible)) {
            throw new IllegalArgumentException(
                    "the name of the user begins or ends with a space, or has an invisible character, so it may look like"
                            + " another name; remove these characters");
        }
        if (name.isBlank()) {
            throw new IllegalArgumentException("the name of the user is empty; give one");
        }
    }
}
