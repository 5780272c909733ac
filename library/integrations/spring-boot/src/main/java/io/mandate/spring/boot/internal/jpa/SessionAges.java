package io.mandate.spring.boot.internal.jpa;

import jakarta.persistence.EntityManager;
import java.lang.reflect.Field;
import java.util.function.Consumer;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.util.ReflectionUtils;

/**
 * Has a {@link SessionAge} follow each session that Spring's entity manager factories open. The entities of other
 * sessions have an unknown age.
 */
public final class SessionAges implements BeanPostProcessor {
    /** The class of Hibernate that this needs. */
    public static final String LISTENER = "org.hibernate.BaseSessionEventListener";

    @Override
    @SuppressWarnings("unchecked")
    public Object postProcessBeforeInitialization(Object bean, String name) {
        // The application's own initializer must stay, and Spring has no getter for it.
        Field field = ReflectionUtils.findField(
                AbstractEntityManagerFactoryBean.class, "entityManagerInitializer", Consumer.class);
        if (bean instanceof AbstractEntityManagerFactoryBean factory && field != null && field.trySetAccessible()) {
            Consumer<EntityManager> own = (Consumer<EntityManager>) ReflectionUtils.getField(field, factory);
            Consumer<EntityManager> follow = opened -> SessionAge.follow(opened.getDelegate());
            factory.setEntityManagerInitializer(own == null ? follow : follow.andThen(own));
        }
        return bean;
    }
}
