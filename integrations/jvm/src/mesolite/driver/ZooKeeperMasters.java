package mesolite.driver;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the leading master in ZooKeeper. The driver queries ZooKeeper only while no master responds, each time in a new session.
 * It needs no watch, because a deposed master closes its streams.
 */
final class ZooKeeperMasters implements MasterFinder {
  private static final Pattern URL = Pattern.compile("zk://(?:([^@/]*)@)?([^@/]+)(/[^\\s]*)?");
  /** A master publishes its info as JSON, which contains its PID once. */
  private static final Pattern PID = Pattern.compile("\"pid\"\\s*:\\s*\"master@([^\"]+)\"");
  private static final Pattern MEMBER = Pattern.compile("json\\.info_(\\d{10})");

  private final ZooKeeperEnsemble ensemble;
  private final String path;

  ZooKeeperMasters(String url) {
    Matcher match = URL.matcher(url.trim());
    if (!match.matches()) throw new IllegalArgumentException("expected zk://HOST:PORT,HOST:PORT/PATH, got \"" + url + "\"");
    byte[] credentials = match.group(1) == null ? null : match.group(1).getBytes(StandardCharsets.UTF_8);
    ensemble = new ZooKeeperEnsemble(match.group(2), credentials);
    String group = match.group(3) == null ? "" : match.group(3).replaceAll("/+$", "");
    path = group.isEmpty() ? "/" : group;
  }

  @Override
  public Address find() throws IOException {
    return ensemble.execute(this::leader);
  }

  @Override
  public boolean followsLeader() {
    return true;
  }

  /** The leader is the member with the lowest sequence number. */
  private Address leader(ZooKeeperSession session) throws IOException {
    String first = null;
    for (String name : session.children(path))
      if (MEMBER.matcher(name).matches() && (first == null || name.compareTo(first) < 0)) first = name;
    if (first == null) throw new IOException("no leading master at " + path + " in ZooKeeper");
    String info = new String(session.read((path.equals("/") ? "" : path) + "/" + first).data, StandardCharsets.UTF_8);
    Matcher pid = PID.matcher(info);
    if (!pid.find()) throw new IOException("the master at " + path + "/" + first + " in ZooKeeper has no pid");
    return Address.parse(pid.group(1), DEFAULT_PORT);
  }
}
