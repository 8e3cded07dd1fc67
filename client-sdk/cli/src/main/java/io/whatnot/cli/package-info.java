/**
 * The command line: each command is a small program over the SDK. This package has the entry point and the shell.
 *
 * <p>The commands are in {@code elements}, {@code locks}, {@code admin}, {@code bench} and {@code etcd}. They build on
 * {@code command} and {@code io}.
 */
@NullMarked
@Internal
package io.whatnot.cli;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
