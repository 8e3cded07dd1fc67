package io.whatnot.core.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a package or a type that is not API. It is public only because other parts of Whatnot need it, and any release may
 * change or remove it.
 *
 * <p>The nearest mark counts: that of the type, else that of the type around it, else that of its package.
 */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.PACKAGE, ElementType.TYPE})
public @interface Internal {}
