/** Authentication of clients by token or password, storage of users, and the audit log. */
@NullMarked
package io.whatnot.node.access;

import org.jspecify.annotations.NullMarked;
