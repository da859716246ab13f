package mesolite.driver;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Paths;

/** Finds a master to subscribe to: the leader, or a master that redirects to it. */
public interface MasterFinder {
  int DEFAULT_PORT = 5050;

  /** @throws IOException if no master is currently available */
  Address find() throws IOException;

  /**
   * Parses the master argument of a framework.
   *
   * @param master `HOST:PORT`, `zk://HOST:PORT,HOST:PORT/PATH`, or `file:///PATH` of a file that contains one of these
   * @throws IllegalArgumentException if it has none of these forms
   */
  static MasterFinder of(String master) {
    if (master.startsWith("file://")) return of(read(master.substring("file://".length())));
    if (master.startsWith("zk://")) return new ZooKeeperMasters(master);
    if (master.equals("local"))
      throw new IllegalArgumentException("the master \"local\" needs libmesos: run `mesolite up` and use 127.0.0.1:5050");
    Address address = Address.parse(master, DEFAULT_PORT);
    return () -> address;
  }

  /** This would be private, but Java 8 has no private interface methods. */
  static String read(String path) {
    try {
      return new String(Files.readAllBytes(Paths.get(path)), StandardCharsets.UTF_8).trim();
    } catch (IOException e) {
      throw new IllegalArgumentException("can't read the master's address from " + path, e);
    }
  }
}
