package io.whatnot.spring.leases;

import io.whatnot.spring.RunOnce;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.annotation.SchedulingConfiguration;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.OneTimeTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.config.TriggerTask;
import org.springframework.scheduling.support.PeriodicTrigger;
import org.springframework.util.ClassUtils;

/**
 * Spring's processor of {@code @Scheduled}, which also knows {@link RunOnce}. An interceptor alone would not do: only the trigger knows the
 * scheduled time, and a fixed rate needs another trigger. Spring still reads the annotation, and starts and cancels the task.
 */
public final class JobScheduling extends ScheduledAnnotationBeanPostProcessor {
    private final Registrar registrar;
    private final AnnotatedBeans annotated;
    private final ConfigurableListableBeanFactory beans;
    private final Map<String, Declared> byPath = new ConcurrentHashMap<>();

    /** @param jobs one for all schedules with common times, and then one for each fixed delay */
    private record Declared(Object bean, AnnotatedMethod method, List<Job> jobs) {
        void stop() {
            jobs.forEach(Job::stop);
        }
    }

    /** For Spring. */
    public JobScheduling(AnnotatedBeans annotated, ConfigurableListableBeanFactory beans) {
        this(new Registrar(), annotated, beans);
    }

    private JobScheduling(Registrar registrar, AnnotatedBeans annotated, ConfigurableListableBeanFactory beans) {
        super(registrar);
        this.registrar = registrar;
        this.annotated = annotated;
        this.beans = beans;
    }

    /** Throws if the annotation can't work. Without {@code @EnableScheduling} nothing fires, which is how tests turn jobs off. */
    static void check(AnnotatedMethod method, ConfigurableListableBeanFactory beans) {
        method.requireUsable();
        if (AnnotatedElementUtils.getMergedRepeatableAnnotations(method.method(), Scheduled.class, Schedules.class)
                .isEmpty()) {
            throw method.refusal("it has no @Scheduled. Add that, or use @WithLease", null);
        }
        if (method.isAsync()) {
            throw method.refusal(
                    "an @Async method returns before its work is done. Give the scheduler more threads instead", null);
        }
        for (String name : beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false)) {
            if (!beans.isTypeMatch(name, JobScheduling.class)) {
                throw method.refusal(
                        "the bean " + name
                                + " would run it in every instance. Use @EnableScheduling instead of that bean",
                        null);
            }
        }
    }

    @Override
    protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
        if (!AnnotatedElementUtils.hasAnnotation(method, RunOnce.class)) {
            super.processScheduled(scheduled, method, bean);
            return;
        }
        Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
        registrar.reading.set(new Registrar.Reading(
                declare(bean, new AnnotatedMethod(RunOnce.class, method, type)), scheduled.scheduler()));
        try {
            super.processScheduled(scheduled, method, bean);
        } finally {
            registrar.reading.remove();
        }
    }

    @SuppressWarnings("ReferenceEquality") // equal beans are still two
    private Declared declare(Object bean, AnnotatedMethod method) {
        String path = annotated.jobPaths.of(bean, method.method());
        Declared first = byPath.computeIfAbsent(
                path,
                free -> new Declared(
                        bean,
                        method,
                        new CopyOnWriteArrayList<>(List.of(
                                new Job(new JobProgress(annotated.namespace, path), null, registrar::getScheduler)))));
        if (first.bean != bean || !first.method.equals(method)) {
            throw method.refusal(
                    "its path " + path + " is also that of " + first.method.name()
                            + ", so only one of them would run. Give each job its own path, as in /jobs/#{#beanName}",
                    null);
        }
        return first;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // equal beans are still two
    public void postProcessBeforeDestruction(Object bean, String name) {
        super.postProcessBeforeDestruction(bean, name);
        byPath.forEach((path, declared) -> {
            if (declared.bean == bean) {
                byPath.remove(path);
                declared.stop();
            }
        });
    }

    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        super.onApplicationEvent(event);
        if (event instanceof ContextClosedEvent
                && event.getApplicationContext().getAutowireCapableBeanFactory().equals(beans)) {
            byPath.values().forEach(Declared::stop);
        }
    }

    /** Replaces the tasks that Spring makes of a job's annotation. */
    private static final class Registrar extends ScheduledTaskRegistrar {
        record Reading(Declared declared, String scheduler) {}

        /** The job whose annotation this thread reads. */
        @SuppressWarnings("ThreadLocalUsage") // each use removes its value
        final ThreadLocal<@Nullable Reading> reading = new ThreadLocal<>();

        @Override
        public @Nullable ScheduledTask scheduleCronTask(CronTask task) {
            Reading job = reading.get();
            return job == null
                    ? super.scheduleCronTask(task)
                    : schedule(job, job.declared.jobs.getFirst(), task, task.getTrigger(), Duration.ZERO);
        }

        @Override
        public @Nullable ScheduledTask scheduleFixedRateTask(FixedRateTask task) {
            Reading job = reading.get();
            if (job == null) {
                return super.scheduleFixedRateTask(task);
            }
            Trigger times = Firings.byTheClock(task.getIntervalDuration(), task.getInitialDelayDuration());
            return schedule(job, job.declared.jobs.getFirst(), task, times, task.getInitialDelayDuration());
        }

        /** Its trigger only ensures that a firing is always pending. The job postpones that until the delay is over. */
        @Override
        public @Nullable ScheduledTask scheduleFixedDelayTask(FixedDelayTask task) {
            Reading job = reading.get();
            if (job == null) {
                return super.scheduleFixedDelayTask(task);
            } else if (task.getIntervalDuration().toMillis() < 1) {
                throw new IllegalArgumentException(
                        "the delay is " + task.getIntervalDuration() + ", but @RunOnce needs at least a millisecond");
            }
            Job delayed = job.declared.jobs.getFirst().withDelay(task.getIntervalDuration());
            job.declared.jobs.add(delayed);
            PeriodicTrigger times = new PeriodicTrigger(task.getIntervalDuration());
            times.setInitialDelay(task.getInitialDelayDuration());
            return schedule(job, delayed, task, times, task.getInitialDelayDuration());
        }

        private @Nullable ScheduledTask schedule(
                Reading read, Job job, Task task, Trigger times, Duration initialDelay) {
            Firings firings = new Firings(times, initialDelay, job, task.getRunnable(), read.scheduler);
            return scheduleTriggerTask(new TriggerTask(firings, firings));
        }

        @Override
        public @Nullable ScheduledTask scheduleOneTimeTask(OneTimeTask task) {
            Reading job = reading.get();
            if (job != null) {
                throw job.declared.method.refusal(
                        "with only an initial delay, each instance has another time. Use cron, fixedRate or fixedDelay",
                        null);
            }
            return super.scheduleOneTimeTask(task);
        }
    }

    /** Puts this processor in the place of the one that {@code @EnableScheduling} declares. */
    public static final class Installer implements BeanFactoryPostProcessor {
        private static final String DECLARER = SchedulingConfiguration.class.getName();

        Installer() {}

        @Override
        public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
            if (beans instanceof BeanDefinitionRegistry registry) {
                for (String name : registry.getBeanDefinitionNames()) { // its name depends on Spring's version
                    if (DECLARER.equals(registry.getBeanDefinition(name).getFactoryBeanName())) {
                        registry.removeBeanDefinition(name);
                        LeasesConfiguration.declare(registry, name, JobScheduling.class);
                    }
                }
            }
        }
    }
}
