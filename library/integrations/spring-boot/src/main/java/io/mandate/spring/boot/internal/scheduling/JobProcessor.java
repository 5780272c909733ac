package io.mandate.spring.boot.internal.scheduling;

import io.mandate.election.spi.retry.LogText;
import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.internal.annotations.AnnotationTexts;
import io.mandate.spring.boot.internal.annotations.GuardUse;
import io.mandate.spring.boot.internal.annotations.JobNames;
import io.mandate.spring.boot.internal.annotations.LeaderOnlyMethods;
import io.mandate.spring.boot.internal.calls.AdmissionAdvisor;
import io.mandate.spring.boot.internal.calls.Calls;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/**
 * Spring's processor of {@code @Scheduled}, with a registrar that gives the tasks of jobs to {@link ScheduledJobs}. So
 * Spring itself reads the annotation, builds the task and chooses its scheduler.
 */
public final class JobProcessor extends ScheduledAnnotationBeanPostProcessor {

    private static final Logger LOG = LoggerFactory.getLogger(JobProcessor.class);

    private static final String RUNTIME_SHUTDOWN = "mandateRuntimeShutdown";

    private final Registrar registrar;

    /** @param schedules how many schedules were seen on each of the bean's methods */
    private record Bean(String name, Map<Method, Integer> schedules) {}

    /**
     * The bean that this thread is processing. Spring calls a reactive method meanwhile, which can create other beans.
     */
    private static final ScopedValue<Bean> BEAN = ScopedValue.newInstance();

    private @Nullable ConfigurableListableBeanFactory factory;

    /**
     * Each proxy that only Mandate has caused, by its target, and each such target by its proxy. Spring files tasks
     * under one of the two, depending on its version, and would not end them when it is given the other.
     */
    private final Map<Object, Object> twins = Collections.synchronizedMap(new IdentityHashMap<>());

    public JobProcessor() {
        this(new Registrar());
    }

    private JobProcessor(Registrar registrar) {
        super(registrar);
        this.registrar = registrar;
    }

    /** Puts this class in the place of Spring's processor, if the application may have such a job. */
    public static void install(ConfigurableListableBeanFactory beans) {
        List<String> springs = processors(beans)
                .filter(name -> beans.getType(name, false) == ScheduledAnnotationBeanPostProcessor.class)
                .toList();
        if (beans instanceof BeanDefinitionRegistry registry
                && springs.size() == 1
                && (GuardUse.mayHideJobs(beans) || GuardUse.hasJobsOfSpring(beans))) {
            RootBeanDefinition definition = new RootBeanDefinition(JobProcessor.class);
            definition.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
            registry.removeBeanDefinition(springs.getFirst());
            registry.registerBeanDefinition(springs.getFirst(), definition);
        }
    }

    /** Whether a processor other than this one schedules the application's tasks. */
    public static boolean isBypassed(ListableBeanFactory beans) {
        return processors(beans).anyMatch(name -> !(beans.getBean(name) instanceof JobProcessor));
    }

    public static boolean isInstalled(ListableBeanFactory beans) {
        return processors(beans).findAny().isPresent() && !isBypassed(beans);
    }

    /** Looks by type, because the name of Spring's processor differs between versions. */
    private static Stream<String> processors(ListableBeanFactory beans) {
        return Stream.of(beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false));
    }

    @Override
    public void setBeanFactory(BeanFactory beans) {
        super.setBeanFactory(beans);
        factory = beans instanceof ConfigurableListableBeanFactory configurable ? configurable : null;
        registrar.jobs = () -> beans.getBean(ScheduledJobs.class);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Object processed = ScopedValue.where(BEAN, new Bean(name, new HashMap<>()))
                .call(() -> super.postProcessAfterInitialization(bean, name));
        Object target = AopProxyUtils.getSingletonTarget(bean);
        if (target != null
                && (super.requiresDestruction(bean) || super.requiresDestruction(target))
                && AdmissionAdvisor.areAllOf((Advised) bean)) {
            twins.put(target, bean);
            twins.put(bean, target);
        }
        return processed;
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return twins.containsKey(bean) || super.requiresDestruction(bean);
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        super.postProcessBeforeDestruction(bean, name);
        Object twin = twins.remove(bean);
        if (twin != null) {
            twins.remove(twin);
            super.postProcessBeforeDestruction(twin, name);
        }
    }

    @Override
    protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
        LeaderOnly annotation = LeaderOnlyMethods.annotation(method, AopProxyUtils.ultimateTargetClass(bean));
        if (annotation == null) {
            super.processScheduled(scheduled, method, bean);
            return;
        }
        Bean processed = BEAN.get();
        if (factory != null && Calls.isDeferred(method)) {
            // Spring cancels a stream when it destroys the bean, and the runtime's shutdown waits for the stream.
            factory.registerDependentBean(RUNTIME_SHUTDOWN, processed.name);
        }
        int number = processed.schedules.merge(method, 1, Integer::sum);
        String owner = factory == null
                ? processed.name
                : JobNames.beanOf(factory, processed.name, AopProxyUtils.ultimateTargetClass(bean), method);
        String suffix = number == 1 ? "" : "." + number;
        String name = annotation.name().isEmpty() || factory == null
                ? JobNames.of(owner, method.getName() + suffix)
                : new AnnotationTexts(factory).resolve(annotation.name()) + suffix;
        DeclaredTask task = new DeclaredTask(annotation.election(), name, bean, method, false, annotation.guarded());
        Set<ScheduledTask> before = getScheduledTasks();
        ScopedValue.where(Registrar.PROCESSING, task).run(() -> super.processScheduled(scheduled, method, bean));
        if (registrar.getScheduler() == null) {
            getScheduledTasks().stream()
                    .filter(each -> !before.contains(each))
                    .forEach(each -> registrar.waiting.put(each.getTask().getRunnable(), task));
        }
    }

    /** Schedules with a {@link JobScheduler}, and shows the application the scheduler that it has chosen. */
    private static final class Registrar extends ScheduledTaskRegistrar {
        /** The tasks of methods that were processed before there was a scheduler. */
        final Map<Runnable, DeclaredTask> waiting = Collections.synchronizedMap(new IdentityHashMap<>());

        /** The method that this thread is processing, whose task is scheduled at once if there is a scheduler. */
        static final ScopedValue<DeclaredTask> PROCESSING = ScopedValue.newInstance();

        Supplier<ScheduledJobs> jobs = () -> {
            throw new IllegalStateException("the processor has no bean factory");
        };

        private @Nullable TaskScheduler chosen;
        private @Nullable ScheduledExecutorService fallback;

        @Override
        public void setTaskScheduler(TaskScheduler scheduler) {
            chosen = scheduler;
            super.setTaskScheduler(new JobScheduler(scheduler, jobs, this::declarationOf));
        }

        @Override
        public void setScheduler(@Nullable Object scheduler) {
            super.setScheduler(scheduler);
            chosen = null;
            Optional.ofNullable(super.getScheduler()).ifPresent(this::setTaskScheduler);
        }

        @Override
        public @Nullable TaskScheduler getScheduler() {
            return chosen;
        }

        private Optional<DeclaredTask> declarationOf(Runnable task) {
            return Optional.ofNullable(waiting.remove(task))
                    .or(() -> PROCESSING.isBound() ? Optional.of(PROCESSING.get()) : Optional.empty())
                    .or(() -> LeaderTask.within(task).map(LeaderTask::declared));
        }

        /** A configurer may remove the scheduler. Spring's replacement would bypass the {@link JobScheduler}. */
        @Override
        protected void scheduleTasks() {
            if (chosen == null) {
                fallback = Executors.newSingleThreadScheduledExecutor();
                setScheduler(fallback);
            }
            super.scheduleTasks();
            List.copyOf(waiting.values())
                    .forEach(task -> LOG.warn(
                            "scheduled-method-is-no-job job={} consequence=\"{}\" remedy=\"{}\"",
                            LogText.word(task.name()),
                            "a configurer has replaced or removed its task, so it may run twice, or without the guard",
                            "wrap tasks by the scheduler's TaskDecorator, or wrap the replacement by LeaderTasks"));
        }

        @Override
        public void destroy() {
            super.destroy();
            Optional.ofNullable(fallback).ifPresent(ScheduledExecutorService::shutdownNow);
        }
    }
}
