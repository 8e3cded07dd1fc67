/** The commands of operators: status, members, access control, backups, certificates and secrets. */
@NullMarked
@Internal
package io.whatnot.cli.admin;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
