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
    @Override
    @SuppressWarnings("unchecked")
    public Object postProcessBeforeInitialization(Object bean, String name) {
        // Read the application's own initializer, so that it is kept. This needs reflection, because Spring has no
        // getter.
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
