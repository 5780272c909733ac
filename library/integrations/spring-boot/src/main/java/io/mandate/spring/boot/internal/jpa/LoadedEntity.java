package io.mandate.spring.boot.internal.jpa;

import io.mandate.election.internal.shared.CallerWarning;
import jakarta.persistence.EntityListeners;
import jakarta.persistence.PostLoad;
import jakarta.persistence.SecondaryTable;
import jakarta.persistence.SecondaryTables;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.OptimisticLocking;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.EntityType;
import org.hibernate.type.OneToOneType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;

/**
 * An entity in the application's Hibernate session that must be refreshed after a guard's fence. Each attribute is
 * merged from three values: the one originally loaded, the one in memory, and the one now in the database. If both the
 * application and the database have changed it, the merge fails with a concurrency exception.
 */
record LoadedEntity(SessionImplementor session, Object entity, EntityEntry entry) {
    private static final CallerWarning REPLACED = new CallerWarning(
            LoadedEntity.class,
            "fence-replaced-attribute",
            "an earlier holder may have written since the entity was loaded, so it has the stored value now",
            "load the entity after the fence, or use keepingEntities() of the guard if it should differ from its row");

    String type() {
        return entry.getEntityName();
    }

    Object id() {
        return entry.getId();
    }

    boolean hasRow() {
        return entry.isExistsInDatabase()
                && (entry.getStatus() == Status.MANAGED || entry.getStatus() == Status.READ_ONLY)
                && Hibernate.isInitialized(entity);
    }

    /** Whether this transaction has written the entity's row. */
    boolean isWritten() {
        return entry.getLockMode() == LockMode.WRITE;
    }

    /**
     * Whether this transaction has written or locked the entity's row, so that no other transaction can change the row.
     */
    boolean isLocked() {
        return isWritten() || entry.getLockMode() == LockMode.PESSIMISTIC_WRITE;
    }

    boolean isChanged() {
        EntityPersister persister = entry.getPersister();
        Values values = new Values(session);
        return IntStream.range(0, loadedState().length)
                .anyMatch(i -> values.canCompare(persister.getPropertyTypes()[i], loadedState()[i])
                        && !values.agree(
                                persister.getPropertyTypes()[i], persister.getValue(entity, i), loadedState()[i]));
    }

    /** Whether this transaction has written the entity's row, and no attribute depends on other rows. */
    boolean isLockedWhole() {
        EntityPersister persister = entry.getPersister();
        return isWritten()
                && !persister.hasCollections()
                && !spansTables()
                && Stream.of(persister.getPropertyTypes()).noneMatch(OneToOneType.class::isInstance);
    }

    /** Returns the attributes of the entity's copy in another session, or null if its row is gone. */
    Object @Nullable [] storedStateIn(SessionImplementor copies) {
        Object copy = Hibernate.unproxy(copies.internalLoad(type(), id(), true, true));
        return copy == null
                ? null
                : new LoadedEntity(copies, copy, copies.getPersistenceContext().getEntry(copy)).loadedState();
    }

    /** Returns the values as they were loaded, or the current ones for a read-only entity, which has no snapshot. */
    private Object[] loadedState() {
        return Objects.requireNonNullElseGet(
                entry.getLoadedState(), () -> entry.getPersister().getValues(entity));
    }

    /**
     * Applies the database's changes to the entity, and returns whether a reference to another entity has changed. The
     * version attribute is not updated, so that optimistic locking still refuses a write that is based on the earlier
     * read.
     */
    boolean update(Object[] stored) {
        EntityPersister persister = entry.getPersister();
        Values values = new Values(session);
        Object[] loaded = loadedState();
        // If this transaction has written all columns of the row, skip their comparison. Any difference then comes from
        // defaults and triggers, and not from another transaction.
        boolean ownsRow = isWritten() && !has(DynamicUpdate.class) && !spansTables();
        boolean hasMoved = false;
        for (int i = 0; i < loaded.length; i++) {
            Type type = persister.getPropertyTypes()[i];
            boolean isVersion = persister.isVersioned()
                    && persister.getPropertyNames()[i].equals(
                            persister.getVersionMapping().getPartName());
            if (isVersion
                    || (ownsRow && !(type instanceof OneToOneType))
                    || loaded[i] == LazyPropertyInitializer.UNFETCHED_PROPERTY) {
                continue;
            }
            if (!values.canCompare(type, stored[i])) {
                StaleEntities.WARNING.log("attribute=" + nameOf(i));
            } else if (!values.agree(type, loaded[i], stored[i])) {
                merge(i, loaded, stored[i]);
                hasMoved |= type.isEntityType();
            }
        }
        return hasMoved;
    }

    private void merge(int attribute, Object[] loaded, @Nullable Object stored) {
        EntityPersister persister = entry.getPersister();
        Type type = persister.getPropertyTypes()[attribute];
        Values values = new Values(session);
        Object own = persister.getValue(entity, attribute);
        if (type instanceof OneToOneType && values.agree(type, own, stored)) {
            return;
        }
        if (!values.agree(type, own, loaded[attribute]) || !canChangeInPlace() || !Values.canBeReplaced(type, own)) {
            throw Values.conflict(nameOf(attribute), id());
        }
        Object current = stored != null && type instanceof EntityType reference
                ? session.internalLoad(reference.getAssociatedEntityName(), values.idOf(stored), true, false)
                : stored == null ? null : type.replace(stored, own, session, entity, new IdentityHashMap<>());
        persister.setValue(entity, attribute, current);
        REPLACED.log("attribute=" + nameOf(attribute));
        loaded[attribute] = type.deepCopy(current, session.getFactory());
    }

    /**
     * Whether attributes of this entity may be overwritten with the database's values. They may not if Hibernate has no
     * snapshot that shows the application's changes, if optimistic locking compares the loaded values, or if a
     * {@code @PostLoad} callback may have derived other state from those values.
     */
    private boolean canChangeInPlace() {
        return entry.getLoadedState() != null
                && (entry.getPersister().isVersioned() || !has(OptimisticLocking.class))
                && Stream.concat(
                                Stream.of(entity.getClass()),
                                AnnotatedElementUtils.findAllMergedAnnotations(entity.getClass(), EntityListeners.class)
                                        .stream()
                                        .<Class<?>>flatMap(each -> Stream.<Class<?>>of(each.value())))
                        .flatMap(type -> Stream.of(ReflectionUtils.getAllDeclaredMethods(type)))
                        .noneMatch(method -> method.isAnnotationPresent(PostLoad.class));
    }

    private boolean spansTables() {
        return HibernateInternals.isJoined(entry.getPersister(), entity.getClass())
                || has(SecondaryTable.class)
                || has(SecondaryTables.class);
    }

    private boolean has(Class<? extends Annotation> annotation) {
        return AnnotatedElementUtils.hasAnnotation(entity.getClass(), annotation);
    }

    private String nameOf(int attribute) {
        return type() + "." + entry.getPersister().getPropertyNames()[attribute];
    }

    /** Returns the collections whose elements were loaded, each with its copy. */
    List<LoadedCollection> collections(Object[] stored) {
        List<LoadedCollection> found = new ArrayList<>();
        collect(entry.getPersister().getPropertyTypes(), loadedState(), stored, found);
        return found;
    }

    private void collect(Type[] types, Object[] loaded, Object[] stored, List<LoadedCollection> found) {
        for (int i = 0; i < types.length; i++) {
            if (loaded[i] instanceof PersistentCollection<?> own && own.wasInitialized() && own.getRole() != null) {
                if (stored[i] instanceof PersistentCollection<?> copy) {
                    found.add(new LoadedCollection(session, (CollectionType) types[i], own, copy));
                } else {
                    StaleEntities.WARNING.log("attribute=" + own.getRole());
                }
            } else if (types[i] instanceof CompositeType embedded && Values.hasCollection(embedded)) {
                Values values = new Values(session);
                collect(
                        embedded.getSubtypes(),
                        values.partsOf(embedded, loaded[i]),
                        values.partsOf(embedded, stored[i]),
                        found);
            }
        }
    }
}
