package io.mandate.verify.simulation.store;

import io.mandate.server.loop.WorkerLoop;

/** A thread of a process that runs workers, in virtual time. */
final class VirtualWorkers implements WorkerLoop {
    private final Environment environment;
    private final Machine machine;
    private final NodeProcess process;

    VirtualWorkers(Environment environment, Machine machine, NodeProcess process) {
        this.environment = environment;
        this.machine = machine;
        this.process = process;
    }

    @Override
    public Registration register(Worker worker) {
        Registered registered = new Registered(worker);
        registered.wake();
        return registered;
    }

    private final class Registered implements Registration {
        private final Worker worker;

        /** The time of the next run; what is scheduled for another time is void. */
        private long dueNanos = Long.MAX_VALUE;

        Registered(Worker worker) {
            this.worker = worker;
        }

        @Override
        public void wake() {
            runIn(environment.random.nextLong(environment.conditions().iterationNanosMax()));
        }

        private void runIn(long nanos) {
            long atNanos = environment.timeline.nowNanos() + nanos;
            if (atNanos < dueNanos) {
                dueNanos = atNanos;
                machine.later(process, nanos, () -> {
                    if (dueNanos == atNanos) {
                        run();
                    }
                });
            }
        }

        private void run() {
            dueNanos = Long.MAX_VALUE;
            worker.run();
            long idleNanos = worker.idleNanos();
            if (idleNanos < Long.MAX_VALUE) {
                runIn(machine.realNanos(idleNanos));
            }
        }

        @Override
        public void deregister() {
            dueNanos = Long.MIN_VALUE;
        }
    }
}
