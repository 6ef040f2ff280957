package io.venation.bench.internal.commit;

import io.venation.bench.internal.measure.Check;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;

/** Commits each message as one prepared {@code INSERT}. Each client has its own connection. */
final class PostgresCommitter implements Committer {
    private static final long POLL_MS = 20;
    private static final int POLL_LIMIT = 3_000;

    private final String url;
    private final String password;
    private final List<Connection> connections = new ArrayList<>();

    /** Waits for the synchronous standby, and creates the table. */
    PostgresCommitter(final String address, final Path passwordFile) throws IOException, InterruptedException {
        url = "jdbc:postgresql://" + address + "/postgres?sslmode=disable";
        password = Files.readString(passwordFile);
        connect();
        for (int i = 0; i < POLL_LIMIT && !hasStandby(); i++) {
            Thread.sleep(POLL_MS);
        }
        requireStandby();
        try (Statement statement = connections.getFirst().createStatement()) {
            statement.execute("create table log (line bytea)");
        } catch (final SQLException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private Connection connect() throws IOException {
        try {
            connections.add(DriverManager.getConnection(url, Postgres.USER, password));
            return connections.getLast();
        } catch (final SQLException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private boolean hasStandby() throws IOException {
        return count("pg_stat_replication join pg_stat_ssl using (pid) where sync_state = 'sync' and ssl") == 1;
    }

    private void requireStandby() throws IOException {
        Check.that(hasStandby(), "PostgreSQL has no synchronous standby over TLS");
    }

    private long count(final String rows) throws IOException {
        try (Statement statement = connections.getFirst().createStatement();
                ResultSet result = statement.executeQuery("select count(*) from " + rows)) {
            result.next();
            return result.getLong(1);
        } catch (final SQLException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public Client newClient() throws IOException {
        try {
            final PreparedStatement insert = connect().prepareStatement("insert into log values (?)");
            return message -> {
                try {
                    insert.setBytes(1, message);
                    insert.executeUpdate();
                } catch (final SQLException e) {
                    throw new IOException(e.getMessage(), e);
                }
            };
        } catch (final SQLException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public long storedCount() throws IOException {
        requireStandby();
        return count("log");
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(connections);
    }
}
