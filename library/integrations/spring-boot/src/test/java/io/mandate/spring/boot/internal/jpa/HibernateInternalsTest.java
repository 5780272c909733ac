package io.mandate.spring.boot.internal.jpa;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import java.util.Map;
import org.hibernate.engine.spi.FilterDefinition;
import org.hibernate.internal.FilterImpl;
import org.hibernate.persister.entity.JoinedSubclassEntityPersister;
import org.hibernate.type.descriptor.java.IntegerJavaType;
import org.hibernate.type.descriptor.jdbc.IntegerJdbcType;
import org.hibernate.type.internal.BasicTypeImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.OverridingClassLoader;
import org.springframework.test.util.ReflectionTestUtils;

@ExtendWith(OutputCaptureExtension.class)
class HibernateInternalsTest {
    private final Class<?> withoutInternals;

    HibernateInternalsTest() throws ClassNotFoundException {
        String name = HibernateInternals.class.getName();
        ClassLoader hiding = new FilteredClassLoader(FilterImpl.class, JoinedSubclassEntityPersister.class);
        withoutInternals = new OverridingClassLoader(hiding) {
            @Override
            protected boolean isEligibleForOverriding(String type) {
                return type.equals(name);
            }
        }.loadClass(name);
    }

    @Inheritance(strategy = InheritanceType.JOINED)
    static class Payment {}

    static final class Refund extends Payment {}

    @SuppressWarnings("serial")
    public static final class FilterOfVersion7 extends FilterImpl {
        FilterOfVersion7(FilterDefinition definition) {
            super(definition);
        }

        public Object getParameterValue(String name) {
            return getParameter(name);
        }
    }

    @Test
    void theParametersOfAFilterComeFromTheApi() {
        FilterImpl filter = new FilterOfVersion7(new FilterDefinition(
                "from",
                "id >= :first",
                Map.of("first", new BasicTypeImpl<>(IntegerJavaType.INSTANCE, IntegerJdbcType.INSTANCE))));
        filter.setParameter("first", 2);

        assertThat(ReflectionTestUtils.<Object>invokeMethod(withoutInternals, "parametersOf", filter))
                .isEqualTo(Map.of("first", 2));
    }

    @Test
    void joinedTablesAreKnownByTheirAnnotation(CapturedOutput log) {
        assertThat(ReflectionTestUtils.<Boolean>invokeMethod(withoutInternals, "isJoined", null, Refund.class))
                .isTrue();
        assertThat(ReflectionTestUtils.<Boolean>invokeMethod(withoutInternals, "isJoined", null, String.class))
                .isFalse();
        assertThat(log).containsOnlyOnce("hibernate-not-understood");
    }
}
