// Hikari HOST PORT FIRST_ID: ten workers on HikariCP with Connector/J. See labkit/pools.py.
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

public class Hikari {
    static void work(HikariDataSource pool, AtomicLong ids, int worker) {
        while (true) {
            long row = ids.getAndIncrement();
            double pause = 0.1;
            try (Connection connection = pool.getConnection(); Statement statement = connection.createStatement()) {
                connection.setAutoCommit(false);
                ResultSet result = statement.executeQuery("SELECT @@hostname");
                result.next();
                System.out.println(worker + " at " + result.getString(1));
                statement.execute("INSERT INTO writes VALUES (" + row + ", 0, @@hostname)");
                statement.execute("DO SLEEP(IF(RAND() < 0.25, 0.1 + 0.4 * RAND(), 0))");
                connection.commit();
                System.out.println(worker + " ok " + row);
                pause = 0.3 + 0.2 * Math.random();
            } catch (SQLException failed) {
                System.out.println(worker + " error " + failed.toString().replace('\n', ' '));
            }
            LockSupport.parkNanos((long) (pause * 1e9));
        }
    }

    public static void main(String[] args) {
        HikariDataSource pool = new HikariDataSource();
        // Without TLS, MySQL's default login needs the server's key.
        pool.setJdbcUrl("jdbc:mariadb://" + args[0] + ":" + args[1] + "/lab?allowPublicKeyRetrieval=true");
        pool.setUsername("app");
        pool.setPassword("App-password-1");
        AtomicLong ids = new AtomicLong(Long.parseLong(args[2]));
        for (int number = 0; number < 10; number++) {
            int worker = number;
            new Thread(() -> work(pool, ids, worker)).start();
        }
    }
}
