/**
 * A cluster for tests of programs that use Whatnot. {@link io.whatnot.testing.LocalCluster} runs in the test's process, gives it as many
 * clients as it needs, and does to them what happens in production. {@link io.whatnot.testing.WhatnotContainer} is a real node, for a program that connects by
 * itself.
 */
@NullMarked
@PublicApi
package io.whatnot.testing;

import io.whatnot.core.annotation.PublicApi;
import org.jspecify.annotations.NullMarked;
