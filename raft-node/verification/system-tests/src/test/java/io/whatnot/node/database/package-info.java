/** Tests of {@code Peers.jdbc}. They use H2, or the database that the property {@code database.url} names. */
package io.whatnot.node.database;
