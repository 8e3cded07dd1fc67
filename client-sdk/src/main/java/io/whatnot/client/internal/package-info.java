/**
 * How the client does what its API says. Not for users; anything here may change.
 *
 * <p>This package has the objects behind the API that fit none of the packages below, and what all of those share. All state of one client
 * is guarded by one lock, {@link io.whatnot.client.internal.ClientLock}. Nothing is sent, and no code of users is called, while it is held.
 *
 * <p>{@code lease}, {@code session} and {@code connection} work closely together and know each other. {@code watch} uses
 * {@code connection} alone, and {@code wire} uses none of them.
 */
@NullMarked
package io.whatnot.client.internal;

import org.jspecify.annotations.NullMarked;
