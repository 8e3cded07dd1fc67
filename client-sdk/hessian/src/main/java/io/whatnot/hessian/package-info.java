/** Java objects as values of elements, by Hessian: see {@link io.whatnot.hessian.HessianCodec}. */
@NullMarked
package io.whatnot.hessian;

import org.jspecify.annotations.NullMarked;
