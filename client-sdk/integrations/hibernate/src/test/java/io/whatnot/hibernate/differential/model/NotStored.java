package io.whatnot.hibernate.differential.model;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The cache leaves this entity or collection to the database. All others must have hits. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface NotStored {
    /** The first major version of Hibernate for which that holds. */
    int since() default 6;
}
