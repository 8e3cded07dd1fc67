/** The marks that tell the API from internal types. Every package may use them. */
@NullMarked
@PublicApi
package io.whatnot.core.annotation;

import org.jspecify.annotations.NullMarked;
