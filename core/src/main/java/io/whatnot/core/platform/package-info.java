/** What the instances of an elastic cluster need from the platform that runs them. */
@NullMarked
@PublicApi
package io.whatnot.core.platform;

import io.whatnot.core.annotation.PublicApi;
import org.jspecify.annotations.NullMarked;
