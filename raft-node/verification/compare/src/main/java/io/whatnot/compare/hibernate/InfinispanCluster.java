package io.whatnot.compare.hibernate;

import java.util.List;
import org.hibernate.SessionFactory;
import org.hibernate.cache.spi.CacheImplementor;
import org.hibernate.cfg.Configuration;
import org.infinispan.AdvancedCache;
import org.infinispan.configuration.cache.CacheMode;
import org.infinispan.hibernate.cache.commons.InfinispanBaseRegion;

/** Infinispan's provider in its default clustered configuration, which invalidates synchronously. Its entries don't expire. */
public final class InfinispanCluster {
    private static final String PREFIX = "hibernate.cache.infinispan.";

    private InfinispanCluster() {}

    public static void configure(Configuration settings) {
        settings.setProperty("hibernate.cache.region.factory_class", "infinispan")
                .setProperty(PREFIX + "cfg", "io/whatnot/compare/hibernate/infinispan.xml");
        for (String kind : List.of("entity", "collection")) {
            settings.setProperty(PREFIX + kind + ".memory.size", Provider.REGION_SIZE)
                    .setProperty(PREFIX + kind + ".expiration.max_idle", -1);
        }
    }

    /** Infinispan runs on if it ignores a setting or finds no other member, so this checks each region of each instance. */
    public static void verify(List<SessionFactory> instances, int members) {
        for (SessionFactory instance : instances) {
            CacheImplementor regions = instance.getCache().unwrap(CacheImplementor.class);
            for (String name : regions.getCacheRegionNames()) {
                verify(((InfinispanBaseRegion) regions.getRegion(name)).getCache(), members);
            }
        }
    }

    private static void verify(AdvancedCache<?, ?> cache, int instances) {
        var settings = cache.getCacheConfiguration();
        if (settings.clustering().cacheMode() != CacheMode.INVALIDATION_SYNC
                || settings.memory().maxCount() != Provider.REGION_SIZE
                || settings.expiration().maxIdle() > 0
                || settings.expiration().lifespan() > 0) {
            throw new IllegalStateException("Infinispan has other settings for " + cache.getName() + ": " + settings);
        }
        String address = cache.getCacheManager().getCacheManagerInfo().getPhysicalAddresses();
        List<?> members = cache.getRpcManager().getMembers();
        if (!address.contains(System.getProperty("compare.host", "127.0.0.1") + ":") || members.size() != instances) {
            throw new IllegalStateException("Infinispan has not formed one cluster: " + cache.getName() + " at "
                    + address + " has the members " + members);
        }
    }
}
