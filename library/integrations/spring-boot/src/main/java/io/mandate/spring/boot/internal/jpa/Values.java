package io.mandate.spring.boot.internal.jpa;

import java.math.BigDecimal;
import java.math.MathContext;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Date;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.type.CompositeType;
import org.hibernate.type.EntityType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;

/**
 * Compares an entity attribute in the application's Hibernate session with the value that a second session has just
 * loaded. Unlike {@code equals}, it compares referenced entities by id, and tolerates the database's rounding of
 * numbers and times.
 */
record Values(SessionImplementor session) {
    private static final int NANOS_PER_SECOND = 1_000_000_000;

    static ConcurrencyFailureException conflict(String what, @Nullable Object id) {
        return new ConcurrencyFailureException(what + " of id " + id + " was loaded before the fence, and differs from"
                + " the database now: run the transaction again, or load it after the fence. If the fence does not"
                + " protect it, use keepingEntities() of the guard, or @WithLock(guarded = false)");
    }

    /**
     * Whether an attribute's value may be replaced by another object. A mutable value such as a JSON map may not,
     * because the application may still refer to the old object, and its later changes to that object would be lost.
     */
    static boolean canBeReplaced(Type type, @Nullable Object value) {
        return type instanceof CompositeType
                ? !hasCollection(type)
                : value == null || value instanceof Date || !type.isMutable();
    }

    static boolean hasCollection(Type type) {
        return type.isCollectionType()
                || (type instanceof CompositeType embedded
                        && Stream.of(embedded.getSubtypes()).anyMatch(Values::hasCollection));
    }

    /**
     * Whether {@link #agree} gives a meaningful result for this value. It does not for a LOB, for a lazy attribute that
     * was not fetched, and for a value that differs even from its own copy.
     */
    boolean canCompare(Type type, @Nullable Object stored) {
        return type.isCollectionType()
                || (stored != LazyPropertyInitializer.UNFETCHED_PROPERTY
                        && !(stored instanceof Blob || stored instanceof Clob)
                        && agree(type, type.deepCopy(stored, session.getFactory()), stored));
    }

    /** Whether the database would store {@code value} as {@code stored}. Collections are not compared. */
    boolean agree(Type type, @Nullable Object value, @Nullable Object stored) {
        if (value == stored || type.isCollectionType()) {
            return true;
        } else if (type instanceof CompositeType embedded) {
            Object[] parts = partsOf(embedded, value);
            Object[] storedParts = partsOf(embedded, stored);
            return IntStream.range(0, parts.length)
                    .allMatch(i -> agree(embedded.getSubtypes()[i], parts[i], storedParts[i]));
        } else if (value == null || stored == null) {
            return false;
        } else if (type instanceof EntityType reference) {
            return agree(idType(reference), idOf(value), idOf(stored));
        }
        // The class behind a converter often has no equals, so also compare the form that Hibernate would cache.
        return type.isEqual(value, stored)
                || isRoundedTo(value, stored)
                || (type.isMutable()
                        && Objects.deepEquals(
                                type.disassemble(value, session, null), type.disassemble(stored, session, null)));
    }

    /** Returns a hash code that is equal for values that {@link #agree}. */
    int hash(Type type, @Nullable Object value) {
        if (type instanceof CompositeType embedded) {
            Object[] parts = partsOf(embedded, value);
            return IntStream.range(0, parts.length)
                    .map(i -> hash(embedded.getSubtypes()[i], parts[i]))
                    .sum();
        } else if (value != null && type instanceof EntityType reference) {
            return hash(idType(reference), idOf(value));
        }
        boolean isExact =
                value instanceof String || value instanceof Long || value instanceof Integer || value instanceof UUID;
        return isExact ? Objects.hashCode(value) : 0;
    }

    /**
     * Returns the attribute values of an embedded object. For a null object they are all null, because the database
     * stores both cases alike.
     */
    Object[] partsOf(CompositeType type, @Nullable Object value) {
        return value == null || value == LazyPropertyInitializer.UNFETCHED_PROPERTY
                ? new Object[type.getSubtypes().length]
                : type.getPropertyValues(value, session);
    }

    @Nullable
    Object idOf(Object entity) {
        return entity instanceof HibernateProxy proxy
                ? proxy.getHibernateLazyInitializer().getInternalIdentifier()
                : session.getEntityPersister(null, entity).getIdentifier(entity, session);
    }

    private Type idType(EntityType reference) {
        return session.getFactory()
                .getMappingMetamodel()
                .getEntityDescriptor(reference.getAssociatedEntityName())
                .getIdentifierType();
    }

    /**
     * Whether the stored value equals the given value after rounding. A saved entity keeps digits that its column
     * drops.
     */
    @SuppressWarnings("JavaUtilDate") // Entities have such attributes.
    private static boolean isRoundedTo(Object value, Object stored) {
        if (value instanceof BigDecimal exact && stored instanceof BigDecimal rounded) {
            return exact.scale() > rounded.scale()
                    && exact.subtract(rounded)
                                    .abs()
                                    .multiply(BigDecimal.valueOf(2))
                                    .compareTo(rounded.ulp())
                            <= 0;
        } else if (value instanceof Float exact && stored instanceof Float rounded) {
            // Round to six significant digits, which is all that MySQL returns for a float.
            return Float.isFinite(exact)
                    && BigDecimal.valueOf(exact).round(new MathContext(6)).floatValue() == rounded;
        } else if (value instanceof Date exact && stored instanceof Timestamp rounded) {
            return isRoundedTo(
                    exact instanceof Timestamp finer ? finer.toInstant() : Instant.ofEpochMilli(exact.getTime()),
                    rounded.toInstant());
        } else if (value instanceof Temporal exact
                && stored instanceof Temporal rounded
                && rounded.isSupported(ChronoField.NANO_OF_SECOND)) {
            int unitNanos = NANOS_PER_SECOND;
            while (rounded.get(ChronoField.NANO_OF_SECOND) % unitNanos != 0) {
                unitNanos /= 10;
            }
            return Duration.between(exact, rounded).abs().compareTo(Duration.ofNanos(unitNanos)) < 0;
        }
        return false;
    }
}
