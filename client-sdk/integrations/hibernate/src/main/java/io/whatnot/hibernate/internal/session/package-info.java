/** What a session sends to the database. Two listeners see all its statements, and tell its {@link SessionContext}. */
@Internal
@NullMarked
package io.whatnot.hibernate.internal.session;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
