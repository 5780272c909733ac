package io.mandate.testkit;

/** The deprecated method of the stores in memory. */
abstract class PlantingForwards {
    abstract void plant(PlantedStoreFault fault);

    /** @deprecated use the method that takes a {@link PlantedStoreFault} */
    @Deprecated
    public void plant(PlantedFault fault) {
        plant(PlantedStoreFault.valueOf(fault.name()));
    }
}
