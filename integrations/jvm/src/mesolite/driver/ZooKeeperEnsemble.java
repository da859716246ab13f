package mesolite.driver;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A ZooKeeper ensemble for occasional operations. Each operation uses a new session on a random server. */
public final class ZooKeeperEnsemble {
  private static final int DEFAULT_PORT = 2181;

  public interface Operation<T> {
    T execute(ZooKeeperSession session) throws IOException;
  }

  private final List<Address> servers = new ArrayList<>();
  private final byte[] credentials;
  private final ZooKeeperSecurity security = new ZooKeeperSecurity(System.getenv());

  /**
   * @param servers `HOST:PORT,HOST:PORT`
   * @param credentials `user:password`, or null
   */
  public ZooKeeperEnsemble(String servers, byte[] credentials) {
    for (String server : servers.split(",")) this.servers.add(Address.parse(server, DEFAULT_PORT));
    this.credentials = credentials;
  }

  /** Tries the next server when one does not respond. */
  public <T> T execute(Operation<T> operation) throws IOException {
    List<Address> order = new ArrayList<>(servers);
    Collections.shuffle(order);
    IOException last = null;
    for (Address server : order) {
      try (ZooKeeperSession session = new ZooKeeperSession(server, credentials, security)) {
        return operation.execute(session);
      } catch (ZooKeeperSession.RejectedException e) {
        throw e;
      } catch (IOException e) {
        last = e;
      }
    }
    throw last;
  }
}
