package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.guard.GuardException;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.election.spi.retry.LogText;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.properties.JobSettings;
import io.mandate.spring.boot.internal.properties.JobSettings.SessionGuarding;
import java.sql.SQLException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Supplies the application's {@link SessionGuard}, and rejects configurations in which that guard could not stop a
 * stale leader's writes. Thread-safe.
 */
public final class SessionGuards {
    private static final Logger LOG = LoggerFactory.getLogger(SessionGuards.class);
    private static final String FEATURE_NOT_SUPPORTED = "0A000";

    private final ListableBeanFactory beans;
    private final SessionGuarding guarding;
    private final SingletonSupplier<Boolean> checked = SingletonSupplier.of(this::checkDataSources);

    /** The guard, which knows the data sources that were checked so far. */
    private volatile SessionGuard guard;

    /** The data sources that were checked and route to no others, with the main one first. */
    private final Map<String, WatchedDataSource> plain = Collections.synchronizedMap(new LinkedHashMap<>());

    /** @param settings applies the properties to a guard */
    public SessionGuards(ListableBeanFactory beans, SessionGuarding guarding, UnaryOperator<SessionGuard> settings) {
        this.beans = beans;
        this.guarding = guarding;
        this.guard = settings.apply(SessionGuard.on());
    }

    public SessionGuard guard() {
        return guard;
    }

    /**
     * Checks each data source, once for all jobs.
     *
     * @throws IllegalArgumentException if a data source cannot be guarded
     */
    public void check() {
        checked.obtain();
    }

    /** Checks what the application's other beans and migrations decide, if any work has asked for the guard. */
    public void checkAfterStartup() {
        plain.forEach((name, watched) -> {
            try {
                if (DataSourceBeans.isMain(beans, name)) {
                    DataSourceBeans.requireNoBypass(beans, watched);
                    guard.requireTables(watched);
                } else {
                    guard.requireTablesIfWritten(watched);
                }
            } catch (GuardException missing) {
                throw new MandateConfigurationException(
                        missing,
                        "Do one of these for the data source '" + name
                                + "', or set guarded = false on Mandate's annotations.");
            }
        });
    }

    /** Fails the startup if a job could write through R2DBC, unless the application has said that it may. */
    public void requireNoR2dbc() {
        List<String> undeclared = DataSourceBeans.reactive(beans).stream()
                .filter(name -> !guarding.unguardedDataSources().contains(name))
                .toList();
        if (!undeclared.isEmpty()) {
            throw new MandateConfigurationException(
                    "The guards of jobs cover only JDBC, so a replaced leader could commit through R2DBC.",
                    "Let jobs write through a DataSource, and add " + String.join(",", undeclared) + " to "
                            + JobSettings.UNGUARDED_DATA_SOURCES + ".");
        }
    }

    private boolean checkDataSources() {
        Map<String, WatchedDataSource> guarded = DataSourceBeans.guarded(beans, guarding.unguardedDataSources());
        if (ClassUtils.isPresent(
                        "jakarta.transaction.UserTransaction", getClass().getClassLoader())
                && beans.getBeanNamesForType(JtaTransactionManager.class, true, false).length > 0) {
            throw new IllegalArgumentException("a JTA transaction can commit after its session has ended, so the guard"
                    + " cannot stop it: use local transactions");
        }
        boolean guardsMain = guarded.keySet().stream().anyMatch(name -> DataSourceBeans.isMain(beans, name));
        boolean hasMain = beans.getBeanProvider(DataSource.class).getIfUnique() != null;
        beans.getBean(GuardReports.class)
                .leaveOut(guarding.unguardedDataSources(), guarded.isEmpty() || (hasMain && !guardsMain));
        if (beans.getBean(JobSettings.class).direct().url() != null && !guardsMain) {
            throw new IllegalArgumentException(JobSettings.DIRECT_URL
                    + " stands for the only or primary data source, and the guard has none: remove the"
                    + " property, or make one of "
                    + guarded.keySet() + " @Primary");
        }
        guarded.forEach(this::check);
        return true;
    }

    private static boolean hasState(GuardException unfit, String state) {
        return unfit.getCause() instanceof SQLException reason && state.equals(reason.getSQLState());
    }

    private void check(String name, WatchedDataSource ofBean) {
        boolean isMain = DataSourceBeans.isMain(beans, name);
        JobSettings.Direct address = beans.getBean(JobSettings.class).direct();
        WatchedDataSource watched = isMain && address.url() != null
                ? beans.getBean(DirectAddress.class).replace(ofBean, address)
                : ofBean;
        beans.getBean(GuardReports.class).name(watched.unwatched(), name);
        try {
            guard = guard.and(watched);
            if (Tenants.routingIn(watched) == null) {
                plain.put(name, ofBean);
            }
        } catch (GuardException unfit) {
            // Only the guard's statements have failed. Jobs may never use a further data source, so that need not stop
            // the start.
            if (hasState(unfit, FEATURE_NOT_SUPPORTED) && !isMain) {
                LOG.warn(
                        "data-source-cannot-be-guarded bean={} consequence=\"a session-guarded job fails when it"
                                + " uses this data" + " source\" cause=\"{}\"",
                        LogText.word(name),
                        LogText.escaped(unfit.getMessage() + DataSourceBeans.OR_LEAVE_OUT));
                return;
            }
            String direct = isMain && watched == ofBean && hasState(unfit, SessionGuard.SHARED_SESSIONS)
                    ? "set " + JobSettings.DIRECT_URL + " to the database's direct address, because "
                    : "";
            throw new IllegalArgumentException(
                    "data source '" + name + "': " + direct + unfit.getMessage() + DataSourceBeans.OR_LEAVE_OUT, unfit);
        }
    }
}
