package mesolite.driver;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Finds the leader by asking all masters concurrently, without credentials. It needs no access to ZooKeeper. */
final class MasterList implements MasterFinder {
  private static final int PROBE_TIMEOUT_MS = 4_000;
  private static final ExecutorService probes = Executors.newCachedThreadPool(work -> Worker.daemon("mesos-master-probe", work));

  private final Supplier<List<Address>> masters;

  private MasterList(Supplier<List<Address>> masters) {
    this.masters = masters;
  }

  /** A single master is not probed, because it may be behind a tunnel and advertise an unreachable address. */
  static MasterFinder of(Supplier<List<Address>> masters) {
    List<Address> first = masters.get();
    return first.size() == 1 ? () -> first.get(0) : new MasterList(masters);
  }

  @Override
  public boolean followsLeader() {
    return true;
  }

  @Override
  public Address find() throws IOException {
    Map<String, String> reasons = new ConcurrentSkipListMap<>();
    List<Callable<Address>> searches = new ArrayList<>();
    for (Address master : masters.get()) {
      reasons.put(master.toString(), master + ": no response from this master or its leader");
      searches.add(() -> {
        try {
          return confirmedLeader(master);
        } catch (IOException e) {
          reasons.put(master.toString(), master + ": " + e.getMessage());
          throw e;
        }
      });
    }
    try {
      return probes.invokeAny(searches, PROBE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      throw new IOException(String.join("; ", reasons.values()), e);
    }
  }

  /** A standby names a dead leader until that leader's ZooKeeper session expires. */
  private static Address confirmedLeader(Address master) throws IOException {
    Address leader = leaderNamedBy(master);
    if (leader.isSameServer(master) || leaderNamedBy(leader).isSameServer(leader)) return leader;
    throw new IOException("the leader is changing");
  }

  static Address leaderNamedBy(Address master) throws IOException {
    try (HttpConnection connection = new HttpConnection(master)) {
      connection.open(PROBE_TIMEOUT_MS);
      HttpConnection.Response response = connection.get("/redirect");
      if (response.status != 307) throw new IOException(response.text());
      return master.redirectedTo(response.headers.getOrDefault("Location", ""));
    }
  }
}
