package mesolite.driver;

import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** The tasks and updates of an executor that its agent may not have stored yet. They are resent when the agent restarts. */
final class Unacknowledged {
  /** All of this goes into one SUBSCRIBE call, which agents limit to 64 MiB including the tasks. */
  private static final int MAX_BYTES = 16 * 1024 * 1024;
  /** FINISHED, FAILED, KILLED, LOST, ERROR, DROPPED, GONE, GONE_BY_OPERATOR. */
  private static final Set<Long> TERMINAL = new HashSet<>(Arrays.asList(2L, 3L, 4L, 5L, 7L, 9L, 11L, 12L));

  /** TaskInfo messages by task ID. */
  private final Map<String, byte[]> tasks = new LinkedHashMap<>();
  /** TaskStatus messages by UUID, in creation order. */
  private final Map<UUID, byte[]> updates = new LinkedHashMap<>();
  private long updateBytes;

  synchronized void launched(byte[] task) {
    tasks.put(new MessageReader(task).message(2).text(1), task);
  }

  /**
   * @return false if the update exceeds the limit. Terminal updates are always added, because otherwise the task's exit would
   * never be reported.
   */
  synchronized boolean add(UUID uuid, byte[] status) {
    if (updateBytes + status.length > MAX_BYTES && !TERMINAL.contains(new MessageReader(status).number(2))) return false;
    updates.put(uuid, status);
    updateBytes += status.length;
    return true;
  }

  /** Called when the agent has stored the update, which implies that it knows the task. */
  synchronized void acknowledged(String taskId, UUID uuid) {
    tasks.remove(taskId);
    forget(uuid);
  }

  synchronized void forget(UUID uuid) {
    byte[] status = updates.remove(uuid);
    if (status != null) updateBytes -= status.length;
  }

  synchronized Map<UUID, byte[]> updates() {
    return new LinkedHashMap<>(updates);
  }

  /** Returns the payload of SUBSCRIBE. */
  synchronized MessageWriter toCall() {
    MessageWriter subscribe = new MessageWriter();
    for (byte[] task : tasks.values()) subscribe.bytes(1, task);
    for (byte[] status : updates.values()) subscribe.message(2, new MessageWriter().bytes(1, status));
    return subscribe;
  }
}
