import akka.japi.function.Function;
import akka.projection.jdbc.JdbcSession;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/** One transaction in an in-memory database. */
record Session(Connection connection) implements JdbcSession, AutoCloseable {
  static Session open() {
    try {
      Connection connection = DriverManager.getConnection("jdbc:h2:mem:sales;DB_CLOSE_DELAY=-1");
      connection.setAutoCommit(false);
      return new Session(connection);
    } catch (SQLException e) {
      throw new IllegalStateException("Can't connect to the database", e);
    }
  }

  @Override
  public <T> T withConnection(Function<Connection, T> work) throws Exception {
    return work.apply(connection);
  }

  @Override
  public void commit() throws SQLException {
    connection.commit();
  }

  @Override
  public void rollback() throws SQLException {
    connection.rollback();
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
