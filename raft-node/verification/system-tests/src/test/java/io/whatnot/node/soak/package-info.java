/**
 * {@code scripts/checks/soak}: the life of a service, with an update every minute. Some processes never restart, and nothing that they
 * keep may grow. All paths, keys and addresses change all the time, so that whatever is kept for each of them shows.
 */
package io.whatnot.node.soak;
