package mesolite.driver;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The data that a scheduler subscribes with: its FrameworkInfo, its suppressed roles and its offer constraints. */
public final class Framework {
  // Fields of FrameworkInfo.
  private static final int USER = 1;
  static final int ID = 3;
  private static final int ROLE = 6;
  private static final int HOSTNAME = 7;
  private static final int CAPABILITIES = 10;
  private static final int ROLES = 12;
  private static final int PARTITION_AWARE = 5;

  private byte[] info;
  private MessageReader fields;
  private Set<String> suppressedRoles = new LinkedHashSet<>();
  private byte[] offerConstraints; // Null if there are none.
  private int changes;

  /** @param info a FrameworkInfo. The user and host name default to those of this process, as in libmesos. */
  public Framework(byte[] info, Collection<String> suppressedRoles) {
    set(info);
    this.suppressedRoles.addAll(suppressedRoles);
  }

  /** @return null if the master has not assigned an ID yet */
  public synchronized String id() {
    String id = fields.message(ID).text(1);
    return id.isEmpty() ? null : id;
  }

  public synchronized void setId(String id) {
    set(MessageWriter.copyOf(info).message(ID, new MessageWriter().text(1, id)).toBytes());
  }

  /** @param offerConstraints null for none */
  public synchronized void update(byte[] info, Collection<String> suppressedRoles, byte[] offerConstraints) {
    set(info);
    this.suppressedRoles = new LinkedHashSet<>(suppressedRoles);
    this.offerConstraints = offerConstraints;
    changes++;
  }

  /** Returns the number of changes that the scheduler has made. */
  public synchronized int changes() {
    return changes;
  }

  /** @param roles empty for all roles */
  public synchronized void suppress(Collection<String> roles) {
    suppressedRoles.addAll(roles.isEmpty() ? roles() : roles);
    changes++;
  }

  /** @param roles empty for all roles */
  public synchronized void revive(Collection<String> roles) {
    suppressedRoles.removeAll(roles.isEmpty() ? roles() : roles);
    changes++;
  }

  /** Returns the payload of SUBSCRIBE and UPDATE_FRAMEWORK. */
  public synchronized MessageWriter toCall() {
    MessageWriter call = new MessageWriter().bytes(1, info).texts(2, suppressedRoles);
    return offerConstraints == null ? call : call.bytes(3, offerConstraints);
  }

  public synchronized boolean isPartitionAware() {
    return fields.all(CAPABILITIES).stream().anyMatch(one -> new MessageReader(one).number(1) == PARTITION_AWARE);
  }

  private void set(byte[] given) {
    MessageReader known = new MessageReader(given);
    MessageWriter whole = MessageWriter.copyOf(given);
    if (known.text(USER).isEmpty()) whole.text(USER, ownUser());
    if (known.text(HOSTNAME).isEmpty()) whole.text(HOSTNAME, ownHost());
    info = whole.toBytes();
    fields = new MessageReader(info);
  }

  private List<String> roles() {
    if (fields.has(ROLES)) return fields.texts(ROLES);
    return Collections.singletonList(fields.has(ROLE) ? fields.text(ROLE) : "*");
  }

  /** @return the user name, or the UID if the user has no name, as in containers with arbitrary UIDs */
  private static String ownUser() {
    String name = System.getProperty("user.name", "?");
    try {
      return name.equals("?") ? String.valueOf(Files.getAttribute(Paths.get("/proc/self"), "unix:uid")) : name;
    } catch (IOException | RuntimeException e) {
      return name;
    }
  }

  private static String ownHost() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (IOException e) { // The local host name does not resolve.
      return "localhost";
    }
  }
}
