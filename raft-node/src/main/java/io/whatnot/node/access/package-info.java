/** Authentication of clients by token or password, storage of users, and the audit log. */
@NullMarked
@Internal
package io.whatnot.node.access;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
