package io.mandate.keyspace.index;

import java.util.AbstractCollection;
import java.util.Iterator;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * A read-only view of a collection that the writer thread may change concurrently. It copies nothing, and is weakly
 * consistent: an iteration returns every element that exists for the whole of the iteration.
 */
final class LiveView<S, T> extends AbstractCollection<T> {
    private final Iterable<S> source;
    private final IntSupplier size;
    private final Function<S, T> convert;

    LiveView(Iterable<S> source, IntSupplier size, Function<S, T> convert) {
        this.source = source;
        this.size = size;
        this.convert = convert;
    }

    @Override
    public int size() {
        return size.getAsInt();
    }

    @Override
    public Iterator<T> iterator() {
        Iterator<S> each = source.iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return each.hasNext();
            }

            @Override
            public T next() {
                return convert.apply(each.next());
            }
        };
    }

    /** Returns a spliterator of unknown size, because the size can change while a stream runs. */
    @Override
    public Spliterator<T> spliterator() {
        return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED);
    }
}
