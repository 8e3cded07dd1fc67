package io.whatnot.spring.leases;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.PathException;
import io.whatnot.core.model.SubPath;
import io.whatnot.spring.RunOnce;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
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
import org.springframework.util.ClassUtils;

/**
 * Spring's processor of {@code @Scheduled}, which also knows {@link RunOnce}. An interceptor would not do: only the trigger knows the
 * scheduled time, and a fixed rate needs another trigger. Spring still reads the annotation, and starts and cancels the task.
 */
public final class JobScheduling extends ScheduledAnnotationBeanPostProcessor {
    private final Registrar registrar;
    private final AnnotatedBeans annotated;
    private final ConfigurableListableBeanFactory beans;
    private final Map<String, Declared> byPath = new ConcurrentHashMap<>();

    private record Declared(Object bean, AnnotatedMethod method, Job job) {}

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
        pathOf(method, beans);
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

    private static String pathOf(AnnotatedMethod method, ConfigurableListableBeanFactory beans) {
        String named = Objects.requireNonNull(
                        AnnotatedElementUtils.findMergedAnnotation(method.method(), RunOnce.class))
                .value();
        try {
            String path =
                    named.isEmpty() ? "/jobs/" + SubPath.escape(method.name()) : LeasedMethod.resolved(named, beans);
            if (path.contains("{") || path.contains("#")) {
                throw method.refusal(
                        "the path \"" + path + "\" has an expression, or a property that is not set. Name a fixed path",
                        null);
            }
            return AbsolutePath.parse(path).toString();
        } catch (PathException e) {
            throw method.refusal(String.valueOf(e.getMessage()), e);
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

    /** The owner of a job begins earlier, before its lease. */
    @Override
    protected Runnable createRunnable(Object bean, Method method, @Nullable String scheduler) {
        Runnable task = super.createRunnable(bean, method, scheduler);
        return registrar.reading.get() == null ? new OwnedTask(task, scheduler) : task;
    }

    /** All schedules of one method have one job. */
    @SuppressWarnings("ReferenceEquality") // equal beans are still two
    private Declared declare(Object bean, AnnotatedMethod method) {
        String path = pathOf(method, beans);
        Declared first = byPath.computeIfAbsent(
                path, free -> new Declared(bean, method, new Job(path, annotated.namespace, registrar::getScheduler)));
        if (first.bean != bean || !first.method.equals(method)) {
            throw method.refusal(
                    "its path " + path + " is also that of " + first.method.name()
                            + ", so only one of them would run. Give each job its own path",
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
                declared.job.stop();
            }
        });
    }

    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        super.onApplicationEvent(event);
        if (event instanceof ContextClosedEvent
                && event.getApplicationContext().getAutowireCapableBeanFactory().equals(beans)) {
            byPath.values().forEach(declared -> declared.job.stop());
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
            return job == null ? super.scheduleCronTask(task) : schedule(job, task, task.getTrigger());
        }

        @Override
        public @Nullable ScheduledTask scheduleFixedRateTask(FixedRateTask task) {
            Reading job = reading.get();
            return job == null
                    ? super.scheduleFixedRateTask(task)
                    : schedule(
                            job, task, Firings.byTheClock(task.getIntervalDuration(), task.getInitialDelayDuration()));
        }

        private @Nullable ScheduledTask schedule(Reading job, Task task, Trigger trigger) {
            Firings firings = new Firings(trigger, job.declared.job, task.getRunnable(), job.scheduler);
            return scheduleTriggerTask(new TriggerTask(firings, firings));
        }

        @Override
        public @Nullable ScheduledTask scheduleFixedDelayTask(FixedDelayTask task) {
            refuseJob();
            return super.scheduleFixedDelayTask(task);
        }

        @Override
        public @Nullable ScheduledTask scheduleOneTimeTask(OneTimeTask task) {
            refuseJob();
            return super.scheduleOneTimeTask(task);
        }

        private void refuseJob() {
            Reading job = reading.get();
            if (job != null) {
                throw job.declared.method.refusal(
                        "with only a delay, each instance has other times. Use cron or fixedRate", null);
            }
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
