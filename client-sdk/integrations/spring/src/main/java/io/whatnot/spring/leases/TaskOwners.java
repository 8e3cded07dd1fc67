package io.whatnot.spring.leases;

import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/**
 * Makes each task of Spring's thread pools an owner of its own. It wraps each pool's decorator, which has no getter. A bean of the type
 * {@link TaskDecorator} would reach only Spring Boot's pools, and version 3 ignores all such beans if there are two.
 *
 * <p>A scheduler with a decorator keeps its cancelled tasks, so {@link JobScheduling} wraps the scheduled methods instead.
 */
public final class TaskOwners implements BeanPostProcessor, PriorityOrdered {
    TaskOwners() {}

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ThreadPoolTaskExecutor pool && !looksAtTasks(pool.getThreadPoolExecutor())) {
            TaskDecorator own = (TaskDecorator) new DirectFieldAccessor(pool).getPropertyValue("taskDecorator");
            pool.setTaskDecorator(task -> new OwnedTask(own == null ? task : own.decorate(task), null));
        }
        return bean;
    }

    /** Whether code of the application gets the tasks, and may cast them to its own class. */
    private static boolean looksAtTasks(ThreadPoolExecutor pool) {
        return pool.getQueue() instanceof PriorityBlockingQueue
                || pool.getRejectedExecutionHandler().getClass().getDeclaringClass() != ThreadPoolExecutor.class;
    }
}
