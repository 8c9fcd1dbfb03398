// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.spring;

import io.rtmlocks.client.LocksClient;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.h2.Driver;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/**
 * One process of an app with a lock registry. It uses only what Spring Integration 6 and 7 have in common, and offers it through types of
 * the JDK, so that a test can load it with either version.
 */
@SuppressWarnings("rawtypes")
public final class SpringApp implements Function<String, Lock>, Supplier<Consumer<String>>, AutoCloseable {
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    /** @param url of a database for Spring's own registry, or of a node for ours */
    public SpringApp(String url) {
        if (url.startsWith("jdbc:")) {
            // Not through DriverManager, which keeps the drivers of the class loader that uses it first, for the whole
            // JVM.
            DataSource database = new SimpleDriverDataSource(new Driver(), url);
            new ResourceDatabasePopulator(
                            true,
                            true,
                            null,
                            new ClassPathResource("org/springframework/integration/jdbc/schema-h2.sql"))
                    .execute(database);
            context.registerBean(DataSourceTransactionManager.class, () -> new DataSourceTransactionManager(database));
            context.registerBean(DefaultLockRepository.class, () -> new DefaultLockRepository(database));
            context.registerBean(
                    JdbcLockRegistry.class, () -> new JdbcLockRegistry(context.getBean(DefaultLockRepository.class)));
        } else {
            context.registerBean(LocksClient.class, () -> LocksClient.connect(url, "app", null));
            context.registerBean(
                    RtmLockRegistry.class, () -> new RtmLockRegistry(context.getBean(LocksClient.class), "c"));
        }
        context.refresh();
    }

    /** Obtains a lock. */
    @Override
    public Lock apply(String key) {
        context.getBean(ExpirableLockRegistry.class).expireUnusedOlderThan(60_000);
        return context.getBean(LockRegistry.class).obtain(key);
    }

    /** The function that renews a lock. */
    @Override
    public Consumer<String> get() {
        return context.getBean(RenewableLockRegistry.class)::renewLock;
    }

    @Override
    public void close() {
        context.close();
    }
}
