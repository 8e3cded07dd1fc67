/** Java objects as values of elements, by Hessian: see {@link io.whatnot.hessian.HessianCodec}. */
@NullMarked
@PublicApi
package io.whatnot.hessian;

import io.whatnot.core.annotation.PublicApi;
import org.jspecify.annotations.NullMarked;
