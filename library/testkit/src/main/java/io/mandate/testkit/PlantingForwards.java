package io.mandate.testkit;

/**
 * Holds the deprecated {@code plant} overload that {@link InMemoryStore} and {@link SimulatedStore} inherit, so that
 * tests written for earlier releases keep working.
 */
abstract class PlantingForwards {
    abstract void plant(PlantedStoreFault fault);

    /** @deprecated use the method that takes a {@link PlantedStoreFault} */
    @Deprecated
    public void plant(PlantedFault fault) {
        plant(PlantedStoreFault.valueOf(fault.name()));
    }
}
