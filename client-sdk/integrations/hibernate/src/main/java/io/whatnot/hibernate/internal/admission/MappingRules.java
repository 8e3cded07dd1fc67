package io.whatnot.hibernate.internal.admission;

import io.whatnot.cache.internal.sql.SqlScan;
import io.whatnot.cache.internal.sql.TableName;
import java.io.Serializable;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.sql.Blob;
import java.sql.Clob;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.binder.internal.TenantIdBinder;
import org.hibernate.boot.Metadata;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.internal.util.config.ConfigurationHelper;
import org.hibernate.mapping.BasicValue;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.Fetchable;
import org.hibernate.mapping.Formula;
import org.hibernate.mapping.IndexedCollection;
import org.hibernate.mapping.ManyToOne;
import org.hibernate.mapping.OneToMany;
import org.hibernate.mapping.OneToOne;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.RootClass;
import org.hibernate.mapping.Table;
import org.hibernate.mapping.ToOne;
import org.hibernate.mapping.Value;
import org.hibernate.type.CustomType;
import org.hibernate.type.UserComponentType;
import org.hibernate.type.descriptor.java.MutabilityPlan;
import org.hibernate.type.descriptor.java.MutableMutabilityPlan;
import org.hibernate.usertype.UserType;
import org.jspecify.annotations.Nullable;

/** The kinds of mapping for which a hit is known to equal a load. The differential test has each of them. */
final class MappingRules {
    /** @param place the attribute, entity or collection that is the cause */
    record Finding(Refusal refusal, String place) {
        /** Hibernate goes wrong as soon as it takes this for cached, before the cache could refuse it. */
        boolean breaksHibernate() {
            return switch (refusal) {
                case LARGE_OBJECT, NOT_SERIALIZABLE, UNIQUE_KEY, REFERENCE_IN_ID, BATCHED_REFERENCE, NEGATIVE_VERSION ->
                    true;
                default -> false;
            };
        }
    }

    private static final Set<Class<?>> COLLECTIONS = Set.of(
            org.hibernate.mapping.Set.class,
            org.hibernate.mapping.Bag.class,
            org.hibernate.mapping.List.class,
            org.hibernate.mapping.Map.class);
    private static final List<Class<?>> MUTABLE =
            List.of(java.util.Collection.class, Map.class, Date.class, Calendar.class, Appendable.class);

    private final Metadata mapping;
    private final int defaultBatchSize;

    /** Hibernate 6 has a setting that lets collections load the entities which their restriction hides. */
    private final boolean loadsHiddenElements;

    MappingRules(Metadata mapping, SessionFactoryImplementor factory) {
        this.mapping = mapping;
        this.defaultBatchSize = factory.getSessionFactoryOptions().getDefaultBatchFetchSize();
        this.loadsHiddenElements = !ConfigurationHelper.getBoolean(
                "hibernate.use_entity_where_clause_for_collections", factory.getProperties(), true);
    }

    /** Covers the subclasses too, because they share the root's entries. */
    Stream<Finding> of(RootClass root) {
        String name = root.getEntityName();
        return Stream.of(
                        when(
                                root.getClassName() == null || root.getTable().getRowId() != null || hasHistory(root),
                                Refusal.UNKNOWN_MAPPING,
                                name),
                        when(
                                !isPlain(root.getIdentifier())
                                        || (root.getIdentifierMapper() != null && !isPlain(root.getIdentifierMapper())),
                                Refusal.REFERENCE_IN_ID,
                                name),
                        when(
                                !hasTenant(root) && targetsOf(root).anyMatch(MappingRules::hasTenant),
                                Refusal.REFERENCE_TO_TENANT,
                                name),
                        // It is its own id. A load fills the object that was passed, and a hit makes another.
                        when(
                                root.hasEmbeddedIdentifier() && root.getIdentifierMapper() == null,
                                Refusal.UNKNOWN_MAPPING,
                                name),
                        valuesOf(root)
                                .flatMap(value ->
                                        value instanceof ToOne reference ? ofTarget(reference, name) : Stream.empty()),
                        ofSql(root.getWhere(), name),
                        when(loadsHiddenElements && root.getWhere() != null, Refusal.UNKNOWN_MAPPING, name),
                        root.getDiscriminator() == null
                                ? Stream.<Finding>empty()
                                : ofColumns(root.getDiscriminator(), name),
                        root.getSubclassClosure().stream().flatMap(this::ofClass))
                .flatMap(findings -> findings);
    }

    private Stream<Finding> ofTarget(ToOne reference, String owner) {
        PersistentClass target = mapping.getEntityBinding(reference.getReferencedEntityName());
        boolean isBatched =
                target.isLazy() && (target.getBatchSize() < 0 ? defaultBatchSize : target.getBatchSize()) > 1;
        boolean mayBeMissing = reference instanceof ManyToOne many && many.isIgnoreNotFound();
        if (reference instanceof OneToOne other && !isById(other, target)) {
            return when(true, Refusal.UNIQUE_KEY, owner);
        }
        if (reference instanceof OneToOne && target.getSuperclass() != null) {
            // A hit would get the session's proxy of the superclass, which does not fit into the field.
            return when(true, Refusal.UNKNOWN_MAPPING, owner);
        }
        return Stream.concat(
                when(
                        isBatched && (mayBeMissing || (!reference.isLazy() && target.hasSubclasses())),
                        Refusal.BATCHED_REFERENCE,
                        owner),
                when(
                        target.getSubclassClosure().stream().anyMatch(MappingRules::hasNegativeVersion),
                        Refusal.NEGATIVE_VERSION,
                        owner));
    }

    /** A hit finds the target of a one-to-one by the owner's id, whatever columns or formulas the mapping names. */
    private static boolean isById(OneToOne reference, PersistentClass target) {
        String inverse = reference.getReferencedPropertyName();
        return !reference.hasFormula()
                && (inverse == null
                        || (target.getReferencedProperty(inverse).getValue() instanceof ToOne owning
                                && owning.isReferenceToPrimaryKey()));
    }

    /** Hibernate too makes an instance, to learn the version of an unsaved one. */
    private static boolean hasNegativeVersion(PersistentClass entity) {
        if (!entity.isVersioned() || entity.getClassName() == null) {
            return false;
        }
        try {
            Constructor<?> empty = entity.getMappedClass().getDeclaredConstructor();
            empty.setAccessible(true);
            return entity.getVersion().getGetter(entity.getMappedClass()).get(empty.newInstance())
                            instanceof Number version
                    && version.longValue() < 0;
        } catch (ReflectiveOperationException e) { // as for an abstract class
            return false;
        }
    }

    private static boolean isPlain(Value id) {
        return id instanceof Component parts
                ? parts.getProperties().stream().allMatch(part -> isPlain(part.getValue()))
                : id instanceof BasicValue;
    }

    private Stream<Finding> ofClass(PersistentClass entity) {
        String name = entity.getEntityName();
        return Stream.concat(
                when(entity.getLoaderName() != null || entity.getTable().isSubselect(), Refusal.OWN_SQL, name),
                ofProperties(entity.getPropertyClosure(), name, true));
    }

    /** With those of its subclasses and embeddables. */
    static Stream<Value> valuesOf(RootClass root) {
        return root.getSubclassPropertyClosure().stream().flatMap(property -> flattened(property.getValue()));
    }

    private static Stream<Value> flattened(Value value) {
        return value instanceof Component embedded
                ? embedded.getProperties().stream().flatMap(part -> flattened(part.getValue()))
                : Stream.of(value);
    }

    static boolean isEager(Value value) {
        return value instanceof Fetchable part
                && (!part.isLazy() || part.getFetchMode() == org.hibernate.FetchMode.JOIN);
    }

    static boolean hasTenant(PersistentClass entity) {
        return filtersOf(entity).anyMatch(TenantIdBinder.FILTER_NAME::equals);
    }

    /** The filters of the entities that it refers to, apart from that of the tenant. */
    Set<String> filtersOfTargets(RootClass root) {
        return targetsOf(root)
                .flatMap(MappingRules::filtersOf)
                .filter(name -> !name.equals(TenantIdBinder.FILTER_NAME))
                .collect(Collectors.toSet());
    }

    boolean hasRestrictedTarget(RootClass root) {
        return targetsOf(root).anyMatch(MappingRules::isRestricted);
    }

    private Stream<RootClass> targetsOf(RootClass root) {
        return valuesOf(root)
                .filter(ToOne.class::isInstance)
                .map(reference -> mapping.getEntityBinding(((ToOne) reference).getReferencedEntityName())
                        .getRootClass());
    }

    private static boolean isRestricted(RootClass root) {
        return root.getWhere() != null || root.getSoftDeleteColumn() != null;
    }

    private static Stream<String> filtersOf(PersistentClass entity) {
        return entity.getRootClass().getSubclassClosure().stream()
                .<Object>flatMap(each -> each.getFilters().stream())
                .map(filter -> String.valueOf(Getters.ifPresent(filter, "getName")));
    }

    Stream<Finding> of(Collection collection) {
        String role = collection.getRole();
        boolean isKnown = COLLECTIONS.contains(collection.getClass())
                && collection.getTypeName() == null
                && !collection.isExtraLazy()
                && !collection.getKey().hasFormula()
                && !hasHistory(collection);
        Value index = collection instanceof IndexedCollection indexed ? indexed.getIndex() : null;
        return Stream.of(
                        when(collection.isArray(), Refusal.ARRAY, role),
                        when(
                                !isKnown || (index != null && !(index instanceof BasicValue)),
                                Refusal.UNKNOWN_MAPPING,
                                role),
                        when(collection.getReferencedPropertyName() != null, Refusal.UNIQUE_KEY, role),
                        when(
                                collection.getLoaderName() != null
                                        || collection.getCollectionTable().isSubselect(),
                                Refusal.OWN_SQL,
                                role),
                        Stream.of(
                                        collection.getWhere(),
                                        collection.getManyToManyWhere(),
                                        collection.getOrderBy(),
                                        collection.getManyToManyOrdering())
                                .flatMap(sql -> ofSql(sql, role)),
                        index == null ? Stream.<Finding>empty() : ofValue(index, role, false),
                        ofElement(collection.getElement(), role))
                .flatMap(findings -> findings);
    }

    private Stream<Finding> ofElement(Value element, String role) {
        if (element instanceof OneToMany child) {
            return Stream.concat(
                    when(child.isIgnoreNotFound(), Refusal.UNKNOWN_MAPPING, role),
                    ofEntityElement(child.getReferencedEntityName(), role));
        } else if (element instanceof ManyToOne target) {
            return Stream.of(
                            when(target.isIgnoreNotFound(), Refusal.UNKNOWN_MAPPING, role),
                            ofValue(target, role, true),
                            ofEntityElement(target.getReferencedEntityName(), role))
                    .flatMap(findings -> findings);
        }
        return ofValue(element, role, false);
    }

    private Stream<Finding> ofEntityElement(String name, String role) {
        PersistentClass entity = mapping.getEntityBinding(name);
        return when(
                !entity.isCached() || of(entity.getRootClass()).findAny().isPresent(), Refusal.UNCACHED_ELEMENTS, role);
    }

    private Stream<Finding> ofProperties(List<Property> properties, String owner, boolean followsTargets) {
        return properties.stream()
                .filter(property -> !property.isSynthetic())
                .flatMap(property -> ofValue(property.getValue(), owner + "." + property.getName(), followsTargets));
    }

    /** @param followsTargets whether a write of the tables of a referenced entity, or of a subquery, drops the entry */
    private Stream<Finding> ofValue(Value value, String place, boolean followsTargets) {
        return switch (value) {
            case BasicValue basic ->
                Stream.concat(
                        ofBasic(basic, place),
                        followsTargets && isFollowedFormula(basic) ? Stream.empty() : ofColumns(value, place));
            case Component embedded -> {
                if (embedded.getType() instanceof UserComponentType<?> custom
                        && !Serializable.class.isAssignableFrom(custom.getReturnedClass())) {
                    yield when(true, Refusal.NOT_SERIALIZABLE, place);
                }
                yield Stream.concat(
                        when(
                                isGroupOfOwner(embedded)
                                        || embedded.isDynamic()
                                        || embedded.isPolymorphic()
                                        || embedded.getAggregateColumn() != null,
                                Refusal.UNKNOWN_MAPPING,
                                place),
                        ofProperties(embedded.getProperties(), place, followsTargets));
            }
            case ManyToOne reference -> {
                RootClass target = mapping.getEntityBinding(reference.getReferencedEntityName())
                        .getRootClass();
                boolean canBeHidden = reference.isIgnoreNotFound() || isRestricted(target);
                yield Stream.of(
                                when(!reference.isReferenceToPrimaryKey(), Refusal.UNIQUE_KEY, place),
                                when(canBeHidden && !followsTargets, Refusal.UNKNOWN_MAPPING, place),
                                ofSql(target.getWhere(), place),
                                ofColumns(value, place))
                        .flatMap(findings -> findings);
            }
            case Collection collection when collection.isArray() -> when(true, Refusal.ARRAY, place);
            // An entry has nothing of these two. Hibernate loads them when it needs them.
            default ->
                when(!(value instanceof OneToOne || value instanceof Collection), Refusal.UNKNOWN_MAPPING, place);
        };
    }

    /** The element {@code properties} of an XML mapping. A hit can leave its attributes empty. */
    private static boolean isGroupOfOwner(Component component) {
        return component.isEmbedded()
                && !component.equals(component.getOwner().getRootClass().getIdentifierMapper());
    }

    @SuppressWarnings("ReferenceEquality")
    private static Stream<Finding> ofBasic(BasicValue value, String place) {
        Class<?> type = value.getType().getReturnedClass();
        if (Blob.class.isAssignableFrom(type) || Clob.class.isAssignableFrom(type)) {
            return when(true, Refusal.LARGE_OBJECT, place);
        } else if (value.getType().isMutable()) {
            MutabilityPlan<?> plan = value.resolve().getMutabilityPlan();
            boolean isCast = !type.isInterface()
                    && !Serializable.class.isAssignableFrom(type)
                    && !overridesDisassemble(plan, MutableMutabilityPlan.class);
            return Stream.concat(
                    when(isCast, Refusal.NOT_SERIALIZABLE, place),
                    when(plan == MutableMutabilityPlan.INSTANCE, Refusal.SHARED_VALUE, place));
        } else if (type.isArray() || MUTABLE.stream().anyMatch(mutable -> mutable.isAssignableFrom(type))) {
            return when(true, Refusal.SHARED_VALUE, place);
        }
        boolean isSerializable = type.isPrimitive()
                || Serializable.class.isAssignableFrom(type)
                || (value.getType() instanceof CustomType<?> custom
                        && overridesDisassemble(custom.getUserType(), UserType.class));
        return when(!isSerializable, Refusal.NOT_SERIALIZABLE, place);
    }

    /** The methods that it would inherit from Hibernate need a value that is Serializable. */
    private static boolean overridesDisassemble(Object typeOrPlan, Class<?> usual) {
        return Stream.of(typeOrPlan.getClass().getMethods())
                .filter(method -> method.getName().equals("disassemble"))
                .map(Method::getDeclaringClass)
                .anyMatch(owner -> owner != usual && !owner.getPackageName().equals(UserType.class.getPackageName()));
    }

    /** A name in a subquery that is neither mapped nor in {@code @Synchronize} may be a view, or a table of another program. */
    private boolean isFollowedFormula(BasicValue value) {
        if (!(value.getColumn() instanceof Formula formula)
                || !SqlText.of(formula.getFormula()).readsOnlyTables()) {
            return false;
        }
        Set<String> read = SqlScan.of("select " + formula.getFormula(), word -> true, false)
                .read();
        return Stream.concat(
                        mapping.collectTableMappings().stream().map(Table::getName),
                        mapping.getEntityBindings().stream().flatMap(entity -> entity.getSynchronizedTables().stream()))
                .map(name -> TableName.parse(name).table())
                .collect(Collectors.toSet())
                .containsAll(read);
    }

    private static Stream<Finding> ofColumns(Value value, String place) {
        return value.getSelectables().stream()
                .flatMap(part -> ofSql(
                        part instanceof Formula formula ? formula.getFormula() : ((Column) part).getCustomRead(),
                        place));
    }

    private static Stream<Finding> ofSql(@Nullable String fragment, String place) {
        return when(
                fragment != null && !SqlText.of(fragment).readsOnlyItsRow(),
                Refusal.OWN_SQL,
                "the SQL \"" + fragment + "\" of " + place);
    }

    /** Hibernate 7.4 has temporal and audited mappings. */
    private static boolean hasHistory(Object entityOrCollection) {
        return Getters.ifPresent(entityOrCollection, "getStateManagementType") instanceof Class<?> type
                && !type.getSimpleName().matches("(Standard|SoftDelete)StateManagement");
    }

    private static Stream<Finding> when(boolean isFound, Refusal refusal, String place) {
        return isFound ? Stream.of(new Finding(refusal, place)) : Stream.empty();
    }
}
