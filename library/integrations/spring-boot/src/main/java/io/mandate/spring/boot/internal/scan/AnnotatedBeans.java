package io.mandate.spring.boot.internal.scan;

import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.LeadershipGainedEvent;
import io.mandate.spring.boot.LeadershipLostEvent;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.WithLock;
import io.mandate.spring.boot.internal.advice.WithLockAdvisor;
import io.mandate.spring.boot.internal.annotations.AnnotationTexts;
import io.mandate.spring.boot.internal.annotations.GuardedMethods;
import io.mandate.spring.boot.internal.annotations.JobNames;
import io.mandate.spring.boot.internal.annotations.LeaderOnlyMethods;
import io.mandate.spring.boot.internal.calls.Calls;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidate;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.mandate.spring.boot.internal.candidates.LeaderWork;
import io.mandate.spring.boot.internal.candidates.TasksAtShutdown;
import io.mandate.spring.boot.internal.executors.AsyncCalls;
import io.mandate.spring.boot.internal.jdbc.Escapes;
import io.mandate.spring.boot.internal.jobs.AnnotatedJobs;
import io.mandate.spring.boot.internal.jobs.JobDefaults;
import io.mandate.spring.boot.internal.jobs.JobGuard;
import io.mandate.spring.boot.internal.jobs.PartitionedJobs;
import io.mandate.spring.boot.internal.scheduling.JobProcessor;
import io.mandate.spring.boot.internal.shedlock.GuardedSchedulerLocks;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;

/**
 * Scans all beans at startup for {@link LeaderOnly}, {@link LeaderScheduled} and {@link WithLock}, and registers
 * leader-only beans and jobs with the candidate of their election. It fails the startup for an annotation that Spring
 * would ignore, because the annotated code would then run on all instances.
 */
final class AnnotatedBeans implements SmartInitializingSingleton {
    private final ConfigurableListableBeanFactory beans;
    private final AnnotationTexts texts;
    private final ApplicationCandidates candidates;
    private final JobDefaults defaults;
    private final WithLockAdvisor locks;
    private final Interception interception;
    private final Map<String, Class<?>> examined = new ConcurrentHashMap<>();
    private final List<String> listeners = new ArrayList<>();
    private final Set<String> startedByLeader = new HashSet<>();
    private final Map<String, Method> partitionedJobs = new HashMap<>();
    private final Map<String, Method> lockNames = new HashMap<>();

    AnnotatedBeans(
            ConfigurableListableBeanFactory beans,
            ApplicationCandidates candidates,
            JobDefaults defaults,
            WithLockAdvisor locks) {
        this.beans = beans;
        this.texts = new AnnotationTexts(beans);
        this.candidates = candidates;
        this.defaults = defaults;
        this.locks = locks;
        this.interception = new Interception(beans);
    }

    @Override
    public void afterSingletonsInstantiated() {
        beans.addBeanPostProcessor(new BeanPostProcessor() {
            @Override
            public Object postProcessBeforeInitialization(Object bean, String name) {
                requireExamined(name, ClassUtils.getUserClass(bean));
                return bean;
            }
        });
        for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
            Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
            if (type != null && !ScopedProxyUtils.isScopedTarget(name)) {
                add(name, ClassUtils.getUserClass(type));
                examined.put(name, ClassUtils.getUserClass(type));
            }
        }
        partitionedJobs.forEach((bean, job) -> PartitionedJobs.requireNoLeaderBean(
                beans, bean, job, startedByLeader, List.of(beans.getBeanNamesForType(ApplicationCandidates.class))));
        beans.getBeanProvider(GuardedSchedulerLocks.class)
                .ifAvailable(locked -> locked.beans().forEach(name -> UnguardedWays.refuse(beans, name)));
        defaults.checkGuard();
        candidates.all().forEach(this::complete);
        beans.getBeanProvider(LeaseStore.class).ifUnique(candidates::compareJobsWith);
        candidates.stopWith(beans.getBean(TasksAtShutdown.class));
    }

    private void complete(ApplicationCandidate candidate) {
        // A listener receives the events of all elections, so it counts as work in each.
        listeners.forEach(candidate.work()::add);
        beans.getBeanProvider(LeaseStore.class).ifUnique(candidate.work()::shareIn);
        Method locked = lockNames.get(candidate.name());
        if (locked != null) {
            throw new MandateConfigurationException(
                    "The lock of " + ClassUtils.getQualifiedMethodName(locked) + " has the name of the election '"
                            + candidate.name() + "', whose leader would hold it.",
                    "Name the lock differently.");
        }
    }

    /**
     * Rejects a lazy bean whose actual class has leader work. The startup scan saw only the bean's declared type, which
     * may lack the annotations.
     */
    private void requireExamined(String name, Class<?> type) {
        if (!examined.getOrDefault(name, type).equals(type)
                && (!jobs(type).isEmpty()
                        || (Lifecycle.class.isAssignableFrom(type)
                                && AnnotatedElementUtils.hasAnnotation(type, LeaderOnly.class)))) {
            throw new MandateConfigurationException(
                    "Bean '" + name + "' is lazy, and is created too late for the leader to start it.",
                    "Declare it as " + type.getName() + ", or with @Lazy(false).");
        }
    }

    private static Map<Method, LeaderScheduled> jobs(Class<?> type) {
        return isCandidate(type)
                ? annotated(type, method -> AnnotatedElementUtils.findMergedAnnotation(method, LeaderScheduled.class))
                : Map.of();
    }

    private static boolean isCandidate(Class<?> type) {
        return AnnotationUtils.isCandidateClass(type, LeaderOnly.class);
    }

    private void add(String name, Class<?> type) {
        LeaderOnly ofBean = beans.findAnnotationOnBean(name, LeaderOnly.class, false);
        if (ofBean != null) {
            addBean(name, type, ofBean);
        }
        if (!isCandidate(type)) {
            return;
        }
        annotated(type, method -> LeaderOnlyMethods.annotation(method, type)).forEach((method, annotation) -> {
            if (LeaderOnlyMethods.isStart(method, type) && ofBean == null) {
                throw Interception.ignored(
                        LeaderOnly.class, method, "nothing would stop the bean", "Annotate the class.");
            }
            if (annotation.guarded()) {
                requireGuard(name, method, GuardedMethods.isJob(method, type));
            }
            if (GuardedMethods.isJob(method, type)) {
                addScheduled(name, type, method, annotation);
                return;
            }
            if (!annotation.name().isEmpty()) {
                throw namesNoJob(ClassUtils.getQualifiedMethodName(method));
            }
            interception.requireOfLeader(name, type, method);
            LeaderWork work = candidate(annotation.election()).work();
            if (isEssential(method)) {
                work.addEssential(name + "." + method.getName());
            } else {
                work.add(name + "." + method.getName());
            }
        });
        annotated(type, method -> WithLockAdvisor.annotation(method, type))
                .keySet()
                .forEach(method -> {
                    interception.require(WithLock.class, name, type, method);

                    locks.check(method, type).ifPresent(lock -> lockNames.put(lock, method));
                });
        annotated(type, AnnotatedBeans::listenerOfGain)
                .keySet()
                .forEach(method -> listeners.add(name + "." + method.getName()));
        jobs(type).forEach((method, annotation) -> addJob(name, type, method, annotation));
    }

    /**
     * Returns whether the work of a leader-only method would be left undone if an instance without that method led.
     * That is not so for a job, which can request a hand-over, or for a listener of leadership events, which may
     * concern only its own instance.
     */
    private static boolean isEssential(Method method) {
        return !AnnotatedElementUtils.hasAnnotation(method, LeaderScheduled.class)
                && !LeaderOnlyMethods.listensFor(LeadershipGainedEvent.class, method)
                && !LeaderOnlyMethods.listensFor(LeadershipLostEvent.class, method);
    }

    /** Returns the method if it listens for {@link LeadershipGainedEvent}, and otherwise null. */
    private static @Nullable Method listenerOfGain(Method method) {
        boolean listens = AnnotatedElementUtils.hasAnnotation(method, EventListener.class);
        return listens && LeaderOnlyMethods.listensFor(LeadershipGainedEvent.class, method) ? method : null;
    }

    private void requireGuard(String name, Method method, boolean isJob) {
        try {
            if (defaults.sessions().isEmpty()) {
                return;
            }
        } catch (IllegalArgumentException | IllegalStateException refused) {
            throw new MandateConfigurationException(
                    refused,
                    "Correct that, or set @LeaderOnly(guarded = false) on " + ClassUtils.getQualifiedMethodName(method)
                            + ".");
        }
        if (isJob) {
            UnguardedWays.refuse(beans, name);
        }
        if (Calls.isReactive(method.getReturnType())) {
            Escapes.warnOfOtherThreads(method);
        }
    }

    /** Checks a job of Spring's scheduler, which is added when Spring schedules it. */
    private void addScheduled(String name, Class<?> type, Method method, LeaderOnly annotation) {
        if (JobProcessor.isInstalled(beans)) {
            var _ = JobNames.beanOf(beans, name, type, method);
        }
        if (beans.containsSingleton(name) && AsyncCalls.isAsynchronous(beans.getBean(name), method)) {
            throw new MandateConfigurationException(
                    "With @Async, the runs of the job " + ClassUtils.getQualifiedMethodName(method) + " would overlap.",
                    "Remove @Async from the method and its class. To run jobs side by side, set"
                            + " spring.task.scheduling.pool.size.");
        } else if (JobProcessor.isBypassed(beans)) {
            throw Interception.ignored(
                    LeaderOnly.class,
                    method,
                    "its class was not known when Spring's scheduling was set up,"
                            + " or the application has its own ScheduledAnnotationBeanPostProcessor",
                    "Let its @Bean method return " + type.getName() + ", and use @EnableScheduling.");
        } else if (beans.containsSingleton(name)
                && AopUtils.isAopProxy(beans.getBean(name))
                && !GuardedMethods.isJobWithoutProxy(method, type)) {
            interception.require(LeaderOnly.class, name, type, method);
        } else if (beans.containsSingleton(name) && !Modifier.isPrivate(method.getModifiers())) {
            // A mock has no proxy either, so this must not fail the startup.
            Escapes.warnOfOwnCalls(method);
        }
        ApplicationCandidate candidate = candidate(annotation.election());
        if (defaults.areEnabled() && JobProcessor.isInstalled(beans)) {
            candidate.addScheduledMethod();
        }
    }

    private void addJob(String name, Class<?> type, Method method, LeaderScheduled annotation) {
        ApplicationCandidate candidate = candidate(annotation.election());
        LeaderOnly restriction = LeaderOnlyMethods.annotation(method, type);
        if (restriction != null && candidate(restriction.election()) != candidate) {
            throw new MandateConfigurationException(
                    ClassUtils.getQualifiedMethodName(method)
                            + " would run only while one instance leads two elections.",
                    "Name the same election in @LeaderScheduled and in @LeaderOnly.");
        }
        if (restriction != null && defaults.spreads(annotation) && annotation.partitions() == 1) {
            throw new MandateConfigurationException(
                    ClassUtils.getQualifiedMethodName(method)
                            + " is spread, but @LeaderOnly would skip it on all instances except one.",
                    "Remove @LeaderOnly from it and its class, or set neither spread nor mandate.jobs.spread.");
        }
        new AnnotatedJobs(texts, defaults)
                .define(name, singleton(name), method, annotation)
                .ifPresent(job -> {
                    candidate.jobs().add(job, defaults);
                    if (!(job.guard() instanceof JobGuard.None)) {
                        UnguardedWays.refuse(beans, name);
                    }
                    if (annotation.partitions() > 1) {
                        partitionedJobs.put(name, method);
                    }
                });
    }

    private static <A> Map<Method, A> annotated(Class<?> type, MethodIntrospector.MetadataLookup<A> lookup) {
        return MethodIntrospector.selectMethods(type, lookup);
    }

    private void addBean(String name, Class<?> type, LeaderOnly annotation) {
        boolean isProxied = AnnotatedElementUtils.hasAnnotation(type, LeaderOnly.class);
        if (!annotation.name().isEmpty()) {
            throw namesNoJob("bean '" + name + "'");
        } else if (AnnotatedElementUtils.hasAnnotation(type, Configuration.class)) {
            throw new MandateConfigurationException(
                    "@LeaderOnly does not apply to the beans of " + type.getName() + ".", "Annotate each of them.");
        }
        if (!isProxied && !(singleton(name) instanceof SmartLifecycle bean && !bean.isAutoStartup())) {
            throw new MandateConfigurationException(
                    "Bean '" + name + "' would work on all instances in spite of @LeaderOnly.",
                    "Annotate its class, or make it a SmartLifecycle whose isAutoStartup() is false.");
        }
        if (!isProxied || Lifecycle.class.isAssignableFrom(type)) {
            Interception.requireSynchronousLifecycle((Lifecycle) singleton(name));
            candidate(annotation.election()).add((Lifecycle) singleton(name));
            candidate(annotation.election()).work().addEssential(name);
            startedByLeader.add(name);
            // This dependency makes the candidate stop the bean before Spring does.
            beans.registerDependentBean(name, beans.getBeanNamesForType(ApplicationCandidates.class)[0]);
        }
    }

    private static MandateConfigurationException namesNoJob(String annotated) {
        return new MandateConfigurationException(
                "@LeaderOnly on " + annotated + " has a name, which only a method with @Scheduled can have.",
                "Remove the name. An election is chosen by the attribute 'election'.");
    }

    private Object singleton(String name) {
        if (!beans.isSingleton(name)) {
            throw new MandateConfigurationException(
                    "Bean '" + name + "' is started by the leader, but is not a singleton.", "Remove its scope.");
        }
        return beans.getBean(name);
    }

    private ApplicationCandidate candidate(String election) {
        return candidates.in(texts.resolve(election));
    }
}
