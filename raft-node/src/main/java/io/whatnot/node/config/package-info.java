/** A node's configuration: the settings, their sources, and their validation. */
@NullMarked
package io.whatnot.node.config;

import org.jspecify.annotations.NullMarked;
