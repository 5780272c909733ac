package io.mandate.bench.spring;

/** The restricted methods of a {@link Shop}, each with one transaction of so many updates. */
interface Calls {
    void locked(long key, int updates);

    void onOneInstance(int updates);
}
