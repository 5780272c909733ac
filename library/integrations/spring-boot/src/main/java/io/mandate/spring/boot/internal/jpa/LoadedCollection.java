package io.mandate.spring.boot.internal.jpa;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.EntityType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Compares a collection attribute that Hibernate loaded before a guard's fence with a fresh copy from the database. A
 * difference causes a concurrency exception instead of an update, because the application may be iterating over the
 * collection, or may have fetched only a part of it on purpose.
 */
final class LoadedCollection {
    /** @param index the key in a map or the position in an ordered list; otherwise null */
    private record Element(@Nullable Object index, Object value) {}

    private final SessionImplementor session;
    private final Values values;
    private final PersistentCollection<?> own;
    private final PersistentCollection<?> copy;
    private final CollectionPersister mapping;
    private final Type type;

    LoadedCollection(
            SessionImplementor session,
            CollectionType attribute,
            PersistentCollection<?> own,
            PersistentCollection<?> copy) {
        this.session = session;
        this.values = new Values(session);
        this.own = own;
        this.copy = copy;
        this.mapping = session.getFactory().getMappingMetamodel().getCollectionDescriptor(own.getRole());
        this.type = attribute.getElementType(session.getFactory());
    }

    /**
     * Throws a concurrency exception if the collection, as it was loaded, differs from the fresh copy.
     *
     * @param moved the session's entities whose rows are deleted, or whose references to other entities have changed in
     *     the database
     */
    void requireCurrent(Set<Object> moved) {
        List<Element> stored = elementsOf(copy);
        if (!stored.stream().allMatch(element -> values.canCompare(type, element.value))) {
            StaleEntities.WARNING.log("attribute=" + mapping.getRole());
            return;
        }
        List<Element> loaded = elementsOf(Objects.requireNonNullElse(own.getStoredSnapshot(), own));
        List<Element> added = without(stored, loaded);
        List<Element> removed = without(loaded, stored);
        if (mapping.isInverse() && mapping.isOneToMany()) {
            // Ignore the differences that the application may have caused itself. The children's rows define this
            // collection, and applications save and delete children without updating the parent.
            added.removeIf(child -> managed(child) != null && !moved.contains(managed(child)));
            removed.removeIf(child -> !moved.contains(managed(child)));
        }
        if (!added.isEmpty() || !removed.isEmpty()) {
            throw Values.conflict(mapping.getRole(), own.getKey());
        }
    }

    private @Nullable Object managed(Element child) {
        Object id = values.idOf(child.value);
        var persister = session.getFactory()
                .getMappingMetamodel()
                .getEntityDescriptor(((EntityType) type).getAssociatedEntityName());
        return id == null ? null : session.getPersistenceContext().getEntity(session.generateEntityKey(id, persister));
    }

    /** Returns the non-null elements of a collection or of its snapshot. Hibernate's snapshot of a set is a map. */
    private List<Element> elementsOf(Object collection) {
        boolean isIndexed = mapping.hasIndex() && !mapping.isInverse();
        List<Element> elements = new ArrayList<>();
        if (collection instanceof Map<?, ?> map) {
            map.forEach((key, value) -> elements.add(new Element(isIndexed ? key : null, value)));
        } else if (collection instanceof Collection<?> all) {
            all.forEach(value -> elements.add(new Element(isIndexed ? elements.size() : null, value)));
        }
        elements.removeIf(element -> element.value == null);
        return elements;
    }

    /** Returns the multiset difference: each entry of {@code others} removes at most one equal element. */
    private List<Element> without(List<Element> elements, List<Element> others) {
        Map<Integer, List<Element>> byHash = new HashMap<>();
        others.forEach(other -> byHash.computeIfAbsent(values.hash(type, other.value), first -> new ArrayList<>())
                .add(other));
        List<Element> rest = new ArrayList<>();
        for (Element element : elements) {
            List<Element> alike = byHash.getOrDefault(values.hash(type, element.value), List.of());
            IntStream.range(0, alike.size())
                    .filter(i -> agree(element, alike.get(i)) || agree(alike.get(i), element))
                    .findFirst()
                    .ifPresentOrElse(i -> alike.remove(i), () -> rest.add(element));
        }
        return rest;
    }

    @SuppressWarnings("removal") // What replaces getIndexType has no type that compares.
    private boolean agree(Element one, Element other) {
        return values.agree(type, one.value, other.value)
                && (one.index == null || values.agree(mapping.getIndexType(), one.index, other.index));
    }
}
