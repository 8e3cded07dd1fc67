package io.whatnot.spring.leases;

import java.beans.PropertyDescriptor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.expression.TypeLocator;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.BeanReference;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.TypeReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the wrong names of an expression before its first call: those of arguments, beans and classes, and of members as far as their
 * types are declared. Spring would take an unknown argument for null.
 */
record ExpressionCheck(Arguments arguments, TypeLocator types, BeanFactory beans) {
    /** Checks a part of an expression. Returns its type; null if that is unknown. */
    @Nullable
    Class<?> typeOf(SpelNode node) {
        switch (node) {
            case VariableReference _ -> {
                return known(arguments.typeOf(node.toStringAST().substring(1)).toClass());
            }
            case CompoundExpression _ -> {
                Class<?> type = typeOf(node.getChild(0));
                for (int i = 1; i < node.getChildCount(); i++) {
                    type = typeOfMember(type, node.getChild(i));
                }
                return type;
            }
            case PropertyOrFieldReference _, MethodReference _ ->
                throw new IllegalArgumentException(
                        "\"" + node.toStringAST() + "\" belongs to no object. An argument begins with #, as in #{#id}");
            case BeanReference bean
            when !beans.containsBean(bean.getName()) ->
                throw new IllegalArgumentException("there is no bean " + node.toStringAST());
            case TypeReference _ -> types.findType(node.getChild(0).toStringAST());
            default -> checkChildren(node);
        }
        return null;
    }

    private void checkChildren(SpelNode node) {
        for (int i = 0; i < node.getChildCount(); i++) {
            typeOf(node.getChild(i));
        }
    }

    private @Nullable Class<?> typeOfMember(@Nullable Class<?> owner, SpelNode node) {
        if (node instanceof MethodReference method) {
            checkChildren(node);
            if (owner != null && !hasMethod(owner, method.getName()) && !hasMethod(Object.class, method.getName())) {
                throw new IllegalArgumentException(
                        owner.getSimpleName() + " has no public method \"" + method.getName() + "\"");
            }
        }
        return node instanceof PropertyOrFieldReference property && owner != null && !owner.isArray()
                ? known(typeOfProperty(owner, property.getName()))
                : null;
    }

    private static boolean hasMethod(Class<?> owner, String name) {
        return Stream.of(owner.getMethods()).anyMatch(method -> method.getName().equals(name));
    }

    private static Class<?> typeOfProperty(Class<?> owner, String name) {
        PropertyDescriptor property = BeanUtils.getPropertyDescriptor(owner, name);
        if (property != null && property.getReadMethod() != null) {
            return property.getPropertyType();
        }
        Method accessor = ClassUtils.getMethodIfAvailable(owner, name);
        if (accessor != null) {
            return accessor.getReturnType();
        }
        Field field = ReflectionUtils.findField(owner, name);
        if (field != null && Modifier.isPublic(field.getModifiers())) {
            return field.getType();
        }
        throw new IllegalArgumentException(owner.getSimpleName() + " has no public property \"" + name + "\"");
    }

    private static @Nullable Class<?> known(Class<?> type) {
        return type == Object.class ? null : ClassUtils.resolvePrimitiveIfNecessary(type);
    }
}
