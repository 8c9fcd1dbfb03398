// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Tags;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.UUID;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.h2.Driver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;

/** The original keeps the contract that {@link RtmLockProviderTest} demands of ours. */
@Tag(Tags.SLOW)
class JdbcLockProviderTest extends LockProviderContract {
    private final JdbcTemplate database = new JdbcTemplate(
            new SimpleDriverDataSource(new Driver(), "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"));

    @BeforeEach
    void createTable() {
        database.execute(
                "create table shedlock(name varchar(64) primary key, lock_until timestamp(3), locked_at timestamp(3),"
                        + " locked_by varchar(255))");
    }

    @AfterEach
    void stop() {
        database.execute("shutdown");
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return new JdbcTemplateLockProvider(database);
    }

    @Override
    ExtensibleLockProvider brokenProvider() {
        return new JdbcTemplateLockProvider(database, "no_such_table");
    }

    private boolean isLocked(String name) {
        return database.queryForObject(
                        "select count(*) from shedlock where name = ? and lock_until > ?",
                        Integer.class,
                        name,
                        Timestamp.from(Instant.now()))
                > 0;
    }

    @Override
    protected void assertUnlocked(String lockName) {
        assertThat(isLocked(lockName)).isFalse();
    }

    @Override
    protected void assertLocked(String lockName) {
        assertThat(isLocked(lockName)).isTrue();
    }
}
