package org.apache.mesos.state;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import mesolite.driver.MessageReader;
import mesolite.driver.MessageWriter;
import mesolite.driver.Worker;
import mesolite.driver.ZooKeeperEnsemble;
import mesolite.driver.ZooKeeperEnsemble.Operation;
import mesolite.driver.ZooKeeperSession;
import mesolite.driver.ZooKeeperSession.Node;
import mesolite.driver.ZooKeeperSession.RejectedException;

/**
 * Stores a framework's state in ZooKeeper, one node per variable. It uses the libmesos format, {name = 1, uuid = 2, value = 3},
 * so it can read data that libmesos stored.
 */
public class ZooKeeperState extends AbstractState {
  private static final int MAX_BYTES = 1024 * 1024; // The size limit of a ZooKeeper node.
  private static final int RETRY_DELAY_MS = 500;

  private final ZooKeeperEnsemble ensemble;
  private final long timeoutMs;
  private final String root;
  private final Worker worker = new Worker("mesos-state");

  /**
   * @param servers `HOST:PORT,HOST:PORT`
   * @param timeout how long ZooKeeper may be unreachable before an operation fails
   * @param znode the parent node of the variables. It is created on demand.
   */
  public ZooKeeperState(String servers, long timeout, TimeUnit unit, String znode) {
    this(servers, timeout, unit, znode, null, null);
  }

  /** @param scheme `digest`, with `user:password` as credentials */
  public ZooKeeperState(String servers, long timeout, TimeUnit unit, String znode, String scheme, byte[] credentials) {
    if (scheme != null && !scheme.equals("digest")) throw new IllegalArgumentException("expected the scheme digest, got " + scheme);
    ensemble = new ZooKeeperEnsemble(servers, credentials);
    timeoutMs = unit.toMillis(timeout);
    root = znode.replaceAll("/+$", "");
  }

  /** A variable that has never been stored has an empty value. */
  @Override
  public Future<Variable> fetch(String name) {
    return submit(session -> {
      Node node = readIfExists(session, name);
      if (node == null) return new Variable(name, newUuid(), new byte[0]);
      MessageReader entry = new MessageReader(node.data);
      return new Variable(name, entry.bytes(2), entry.bytes(3));
    });
  }

  /** @return the stored variable, or null if another client has stored a value since this one was fetched */
  @Override
  public Future<Variable> store(Variable variable) {
    Variable stored = new Variable(variable.name, newUuid(), variable.value());
    byte[] entry = new MessageWriter().text(1, stored.name).bytes(2, stored.uuid).bytes(3, variable.value()).toBytes();
    if (entry.length > MAX_BYTES) throw new IllegalArgumentException(variable.name + " exceeds ZooKeeper's limit of 1 MiB");
    return submit(session -> replace(session, variable, stored, entry) ? stored : null);
  }

  /** @return true if the variable existed and had not changed since it was fetched */
  @Override
  public Future<Boolean> expunge(Variable variable) {
    return submit(session -> {
      Node node = readIfExists(session, variable.name);
      if (node == null || !Arrays.equals(uuidOf(node), variable.uuid)) return false;
      return unlessConflict(() -> session.delete(pathOf(variable.name), node.version));
    });
  }

  @Override
  public Future<Iterator<String>> names() {
    return submit(session -> {
      try {
        return session.children(root.isEmpty() ? "/" : root).iterator();
      } catch (RejectedException e) {
        if (e.code == RejectedException.NO_NODE) return Collections.emptyIterator();
        throw e;
      }
    });
  }

  private boolean replace(ZooKeeperSession session, Variable old, Variable stored, byte[] entry) throws IOException {
    Node node = readIfExists(session, old.name);
    if (node == null) return unlessConflict(() -> createWithParents(session, pathOf(old.name), entry));
    if (Arrays.equals(uuidOf(node), stored.uuid)) return true; // An earlier attempt succeeded, but its response was lost.
    return Arrays.equals(uuidOf(node), old.uuid) && unlessConflict(() -> session.write(pathOf(old.name), entry, node.version));
  }

  /** Starts with the node itself, because the client may have no permissions on the ancestors that exist. */
  private static void createWithParents(ZooKeeperSession session, String path, byte[] data) throws IOException {
    try {
      session.create(path, data);
    } catch (RejectedException e) {
      if (e.code != RejectedException.NO_NODE) throw e;
      unlessConflict(() -> createWithParents(session, path.substring(0, path.lastIndexOf('/')), new byte[0]));
      session.create(path, data);
    }
  }

  private interface Change {
    void make() throws IOException;
  }

  /** @return false if another client changed the node first */
  private static boolean unlessConflict(Change change) throws IOException {
    try {
      change.make();
      return true;
    } catch (RejectedException e) {
      if (e.code == RejectedException.NODE_EXISTS || e.code == RejectedException.BAD_VERSION || e.code == RejectedException.NO_NODE) return false;
      throw e;
    }
  }

  private Node readIfExists(ZooKeeperSession session, String name) throws IOException {
    try {
      return session.read(pathOf(name));
    } catch (RejectedException e) {
      if (e.code == RejectedException.NO_NODE) return null;
      throw e;
    }
  }

  private String pathOf(String name) {
    return root + "/" + name;
  }

  private static byte[] uuidOf(Node node) {
    return new MessageReader(node.data).bytes(2);
  }

  private static byte[] newUuid() {
    UUID uuid = UUID.randomUUID();
    return ByteBuffer.allocate(16).putLong(uuid.getMostSignificantBits()).putLong(uuid.getLeastSignificantBits()).array();
  }

  /** Runs operations sequentially. Each is retried until the timeout while no server responds. */
  private <T> Future<T> submit(Operation<T> operation) {
    CompletableFuture<T> future = new CompletableFuture<>();
    worker.add(0, () -> {
      try {
        future.complete(execute(operation));
      } catch (Throwable e) {
        future.completeExceptionally(e);
      }
    });
    return future;
  }

  private <T> T execute(Operation<T> operation) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeoutMs * 1_000_000;
    while (true) {
      try {
        return ensemble.execute(operation);
      } catch (RejectedException e) {
        throw e;
      } catch (IOException e) {
        if (System.nanoTime() > deadline) throw e;
        Thread.sleep(RETRY_DELAY_MS);
      }
    }
  }
}
