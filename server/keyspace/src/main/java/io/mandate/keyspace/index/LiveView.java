package io.mandate.keyspace.index;

import java.util.AbstractCollection;
import java.util.Iterator;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * A read-only view of elements that the writer may change meanwhile, which takes no memory for them. An iteration
 * returns each element that is there from its start to its end.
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

    /** A stream must not rely on the size. */
    @Override
    public Spliterator<T> spliterator() {
        return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED);
    }
}
