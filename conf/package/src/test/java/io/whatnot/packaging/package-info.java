/** What is unpacked on a server, used as the guide for operators says. */
@NullMarked
package io.whatnot.packaging;

import org.jspecify.annotations.NullMarked;
