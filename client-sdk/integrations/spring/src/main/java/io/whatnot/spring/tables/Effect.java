package io.whatnot.spring.tables;

import io.whatnot.spring.cache.NamedCache;
import java.util.Set;

/**
 * What a statement means for the caches. See {@link SqlScan}.
 *
 * @param isEarlyWrite whether it writes before the caches' tables are known
 * @param read the tables that it reads
 */
record Effect(Set<NamedCache> written, boolean isEarlyWrite, Set<String> read, boolean mayCommit, boolean mayBegin) {}
