/** The TCP proxy with which tests of all modules cut, delay and break real connections on loopback. */
@NullMarked
package io.whatnot.core.testing.proxy;

import org.jspecify.annotations.NullMarked;
