package mesolite.driver;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Finds a master to subscribe to: the leader, or a master that redirects to it. */
public interface MasterFinder {
  int DEFAULT_PORT = 5050;

  /** @throws IOException if no master is currently available */
  Address find() throws IOException;

  /** Whether `find` knows several masters, and so can find the successor of a leader that has gone silent. */
  default boolean followsLeader() {
    return false;
  }

  /**
   * Parses the master argument of a framework.
   *
   * @param master `HOST:PORT`, a comma-separated list, or `zk://HOST:PORT,HOST:PORT/PATH`
   * @throws IllegalArgumentException if it has none of these forms
   */
  static MasterFinder of(String master) {
    if (master.startsWith("zk://")) return new ZooKeeperMasters(master);
    if (master.equals("local"))
      throw new IllegalArgumentException("the master \"local\" needs libmesos: run `mesolite up` and use 127.0.0.1:5050");
    List<Address> masters = new ArrayList<>();
    for (String address : master.split(",", -1)) masters.add(Address.parse(address, DEFAULT_PORT));
    return MasterList.of(() -> masters);
  }
}
