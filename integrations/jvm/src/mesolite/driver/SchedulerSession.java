package mesolite.driver;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.Logger;
import mesolite.driver.Subscription.Outcome;
import org.apache.mesos.Protos.ExecutorID;
import org.apache.mesos.Protos.FrameworkID;
import org.apache.mesos.Protos.MasterInfo;
import org.apache.mesos.Protos.Offer;
import org.apache.mesos.Protos.OfferID;
import org.apache.mesos.Protos.SlaveID;
import org.apache.mesos.Protos.Status;
import org.apache.mesos.Protos.TaskStatus;
import org.apache.mesos.Scheduler;
import org.apache.mesos.SchedulerDriver;

/** Connects a scheduler that uses the v0 Java API to the master over the v1 scheduler API. */
public final class SchedulerSession implements Subscriber {
  private static final Logger log = Logger.getLogger("org.apache.mesos.MesosSchedulerDriver");

  private static final int MAX_BACKOFF_MS = 15_000;
  /** A new leader may wait only 20 s for a framework without a failover timeout, which is less than two heartbeats. */
  private static final int LEADER_POLL_MS = 2_000;
  private static final int LAST_STREAM_MS = 5_000;
  /** The Mesos client treats a stream as broken after this many missed heartbeats. */
  private static final int MISSED_HEARTBEATS = 5;
  private static final double DEFAULT_HEARTBEAT_SECONDS = 15;
  // Values of the TaskState and TaskStatus.Reason enums.
  private static final int TASK_LOST = 5;
  private static final int TASK_DROPPED = 9;
  private static final int REASON_MASTER_DISCONNECTED = 7;
  /** TASK_STARTING, TASK_RUNNING, TASK_STAGING and TASK_KILLING. */
  private static final List<Integer> ACTIVE_STATES = Arrays.asList(0, 1, 6, 8);

  private final SchedulerDriver driver;
  private final Scheduler scheduler;
  private final Framework framework;
  private final MasterFinder master;
  private final boolean implicitAcknowledgements;
  private final Subscription subscription;
  private final DriverLifecycle lifecycle = new DriverLifecycle();
  private final Callbacks callbacks = new Callbacks("mesos-scheduler-callbacks", lifecycle, this::abort);
  /** The RECONCILE entries of tasks whose launch or agent may have been lost, by task ID. */
  private final Map<String, MessageWriter> unconfirmed = new LinkedHashMap<>();
  /** The agent ID of each active task. A new master does not know the tasks of an agent that died with the old one. */
  private final Map<String, String> agents = new ConcurrentHashMap<>();

  /** `HOST:PORT` by which the current master names itself in redirects. */
  private volatile String advertised;

  // Only the listener thread uses these fields.
  private boolean hasRegistered;
  private int subscribedWith;
  private String lastReason;

  /** @param authorization the Authorization header, or null without credentials */
  public SchedulerSession(
      SchedulerDriver driver,
      Scheduler scheduler,
      Framework framework,
      MasterFinder master,
      boolean implicitAcknowledgements,
      String authorization) {
    this.driver = driver;
    this.scheduler = scheduler;
    this.framework = framework;
    this.master = master;
    this.implicitAcknowledgements = implicitAcknowledgements;
    int maxBackoffMs = master.followsLeader() ? LEADER_POLL_MS : MAX_BACKOFF_MS;
    subscription = new Subscription("mesos-scheduler", this, "/api/v1/scheduler", authorization, maxBackoffMs);
  }

  // --- Lifecycle ---

  public Status start() {
    if (!lifecycle.start()) return lifecycle.status();
    subscription.start();
    if (master.followsLeader()) Worker.daemon("mesos-scheduler-leader", this::watchLeader).start();
    return lifecycle.status();
  }

  public Status stop(boolean failover) {
    Status before = stopLifecycle();
    if (before != Status.DRIVER_RUNNING && before != Status.DRIVER_ABORTED) return before;
    if (before == Status.DRIVER_ABORTED) subscription.awaitStream(LAST_STREAM_MS); // See abort.
    if (!failover) send(SchedulerCall.TEARDOWN, null);
    subscription.finish();
    lifecycle.left();
    return before == Status.DRIVER_ABORTED ? before : Status.DRIVER_STOPPED;
  }

  /**
   * Stops all callbacks and offers. The driver resubscribes with all roles suppressed, so that a later `stop` can still tear the
   * framework down.
   */
  public synchronized Status abort() {
    if (lifecycle.abort()) {
      framework.suppress(Collections.emptyList());
      subscription.renew();
    }
    return lifecycle.status();
  }

  /** Synchronized so that it waits for an abort in progress, which starts the last stream. */
  private synchronized Status stopLifecycle() {
    return lifecycle.stop();
  }

  public Status run() {
    return lifecycle.run(this::start);
  }

  public Status join() {
    return lifecycle.join();
  }

  /** The stream from a machine that has lost power does not break. It only goes silent. */
  private void watchLeader() {
    while (lifecycle.isRunning()) {
      LockSupport.parkNanos(LEADER_POLL_MS * 1_000_000L);
      Address server = subscription.server();
      if (server != null && isReplaced(server)) subscription.leave(server);
    }
  }

  /** Silence alone is not enough, because a leader that is merely slow would remove a framework that disconnects from it. */
  private boolean isReplaced(Address server) {
    try {
      Address named = MasterList.leaderNamedBy(server);
      // After a quick reboot, the machine responds again but names another leader.
      if (named.isSameServer(server) || named.toString().equals(advertised)) return false;
    } catch (IOException | RuntimeException e) {
      log.fine("The master " + server + " does not respond: " + e.getMessage());
    }
    try {
      Address leader = master.find();
      // ZooKeeper has the leader's IP address, while redirects have its host name.
      return !leader.isSameServer(server) && !MasterList.leaderNamedBy(leader).isSameServer(server);
    } catch (IOException | RuntimeException e) {
      return false;
    }
  }

  // --- Calls ---

  /** @param contents null for a call without a payload */
  public Status call(SchedulerCall type, MessageWriter contents) {
    if (lifecycle.isRunning()) send(type, contents);
    return lifecycle.status();
  }

  /**
   * Accepts offers. If there is no master or it rejects the call, the framework immediately gets a terminal update for each task.
   *
   * @param tasks every TaskInfo that the operations launch
   */
  public Status accept(MessageWriter contents, List<byte[]> tasks) {
    if (!lifecycle.isRunning()) return lifecycle.status();
    for (byte[] one : tasks) {
      MessageReader task = new MessageReader(one);
      agents.put(task.message(2).text(1), task.message(3).text(1));
    }
    // If the call was lost, its offers are still outstanding. Otherwise declining them has no effect.
    MessageWriter decline = new MessageWriter();
    for (byte[] offerId : new MessageReader(contents.toBytes()).all(1)) decline.bytes(1, offerId);
    subscription.call(
        SchedulerCall.ACCEPT.toBytes(framework.id(), contents),
        SchedulerCall.DECLINE.toBytes(framework.id(), decline),
        (outcome, reason) -> {
          if (outcome == Outcome.UNKNOWN) markUnconfirmed(tasks);
          else if (outcome != Outcome.ACCEPTED) reportLost(tasks, reason);
        });
    return lifecycle.status();
  }

  /** Names the agent, so that the update for a task that the master does not know has an agent ID too. */
  public Status kill(byte[] task) {
    String taskId = new MessageReader(task).text(1);
    return call(SchedulerCall.KILL, taskOn(taskId, agents.get(taskId)));
  }

  private static MessageWriter taskOn(String taskId, String agentId) {
    MessageWriter task = new MessageWriter().message(1, new MessageWriter().text(1, taskId));
    return agentId == null ? task : task.message(2, new MessageWriter().text(1, agentId));
  }

  public Status revive(Collection<String> roles) {
    if (lifecycle.isRunning()) framework.revive(roles);
    return call(SchedulerCall.REVIVE, new MessageWriter().texts(1, roles));
  }

  public Status suppress(Collection<String> roles) {
    if (lifecycle.isRunning()) framework.suppress(roles);
    return call(SchedulerCall.SUPPRESS, new MessageWriter().texts(1, roles));
  }

  /** @param offerConstraints null for none */
  public Status update(byte[] info, Collection<String> suppressedRoles, byte[] offerConstraints) {
    if (!lifecycle.isRunning()) return lifecycle.status();
    String id = new MessageReader(info).message(Framework.ID).text(1);
    if (!id.equals(framework.id())) {
      fail("updateFramework needs the framework's own id, " + framework.id() + ", in FrameworkInfo, not \"" + id + "\"");
      return lifecycle.status();
    }
    framework.update(info, suppressedRoles, offerConstraints);
    return call(SchedulerCall.UPDATE_FRAMEWORK, framework.toCall());
  }

  /** Only updates from agents are acknowledged. Other updates have no UUID. */
  public Status acknowledge(byte[] status) {
    MessageReader update = new MessageReader(status);
    byte[] uuid = update.bytes(11);
    if (uuid.length == 0 || !update.has(5)) return lifecycle.status();
    return call(SchedulerCall.ACKNOWLEDGE, new MessageWriter().bytes(1, update.bytes(5)).bytes(2, update.bytes(1)).bytes(3, uuid));
  }

  private void send(SchedulerCall type, MessageWriter contents) {
    byte[] call = type.toBytes(framework.id(), contents);
    // Only a message must not arrive twice. Declining no offer tests the connection instead.
    subscription.call(
        call,
        type == SchedulerCall.MESSAGE ? SchedulerCall.DECLINE.toBytes(framework.id(), new MessageWriter()) : call,
        (outcome, reason) -> {
          Level level = type == SchedulerCall.TEARDOWN ? Level.WARNING : Level.FINE; // A lost TEARDOWN can leave tasks running.
          if (outcome != Outcome.ACCEPTED) log.log(level, type + " was lost: " + reason);
        });
  }

  // --- Subscriber implementation ---

  @Override
  public Address findServer() throws IOException {
    return master.find();
  }

  @Override
  public byte[] subscribeCall() {
    subscribedWith = framework.changes();
    return SchedulerCall.SUBSCRIBE.toBytes(framework.id(), framework.toCall());
  }

  @Override
  public void received(byte[] record) throws IOException {
    MessageReader event = new MessageReader(record);
    switch ((int) event.number(1)) {
      case 1: // SUBSCRIBED
        subscribed(event.message(2));
        break;
      case 2: // OFFERS
        List<byte[]> offers = event.message(3).all(1);
        if (!offers.isEmpty()) callbacks.add(record.length, () -> scheduler.resourceOffers(driver, parseOffers(offers)));
        break;
      case 3: // RESCIND
        byte[] offer = event.message(4).bytes(1);
        callbacks.add(record.length, () -> scheduler.offerRescinded(driver, OfferID.parseFrom(offer)));
        break;
      case 4: // UPDATE
        updated(event.message(5).bytes(1));
        break;
      case 5: // MESSAGE
        MessageReader message = event.message(6);
        callbacks.add(record.length, () -> scheduler.frameworkMessage(
            driver, ExecutorID.parseFrom(message.bytes(2)), SlaveID.parseFrom(message.bytes(1)), message.bytes(3)));
        break;
      case 6: // FAILURE
        failed(event.message(7));
        break;
      case 7: // ERROR
        fail(event.message(8).text(1));
        break;
      case 8: // HEARTBEAT
        reconcileUnconfirmed();
        break;
      default: // The v0 API has no callbacks for inverse offers and operation updates.
    }
  }

  @Override
  public void disconnected(String reason, boolean wasSubscribed) {
    if (!lifecycle.isRunning()) return;
    if (wasSubscribed) callbacks.add(0, () -> scheduler.disconnected(driver));
    if (wasSubscribed || !reason.equals(lastReason)) log.warning("No master: " + reason + "; retrying");
    lastReason = reason;
  }

  @Override
  public void refused(String reason) {
    fail(reason);
  }

  private void subscribed(MessageReader event) throws IOException {
    String id = event.message(1).text(1);
    framework.setId(id);
    double heartbeatSeconds = event.has(2) ? event.real(2) : DEFAULT_HEARTBEAT_SECONDS;
    subscription.setReadTimeout((int) (heartbeatSeconds * 1_000 * MISSED_HEARTBEATS));
    Address server = subscription.server();
    log.info("Framework " + id + " subscribed to the master " + server);
    byte[] frameworkId = event.bytes(1);
    // Masters before 1.0 send no MasterInfo.
    byte[] info = event.has(3) ? event.bytes(3) : new MessageWriter().text(1, "").number(2, 0).number(3, server.port).toBytes();
    advertised = new MessageReader(info).text(5) + ":" + new MessageReader(info).number(3);
    if (hasRegistered) callbacks.add(0, () -> scheduler.reregistered(driver, MasterInfo.parseFrom(info)));
    else callbacks.add(0, () -> scheduler.registered(driver, FrameworkID.parseFrom(frameworkId), MasterInfo.parseFrom(info)));
    hasRegistered = true;
    if (framework.changes() != subscribedWith) send(SchedulerCall.UPDATE_FRAMEWORK, framework.toCall());
    reconcileUnconfirmed();
  }

  private static List<Offer> parseOffers(List<byte[]> offers) throws IOException {
    List<Offer> parsed = new ArrayList<>(offers.size());
    for (byte[] offer : offers) parsed.add(Offer.parseFrom(offer));
    return parsed;
  }

  private void updated(byte[] status) {
    MessageReader update = new MessageReader(status);
    String taskId = update.message(1).text(1);
    if (!ACTIVE_STATES.contains((int) update.number(2))) agents.remove(taskId);
    else if (update.has(5)) agents.put(taskId, update.message(5).text(1));
    synchronized (unconfirmed) {
      unconfirmed.remove(taskId);
    }
    callbacks.add(status.length, () -> {
      scheduler.statusUpdate(driver, TaskStatus.parseFrom(status));
      if (implicitAcknowledgements) acknowledge(status);
    });
  }

  /** Handles the failure of an executor or of a whole agent. */
  private void failed(MessageReader failure) {
    byte[] agent = failure.bytes(1);
    if (!failure.has(2)) reconcileTasksOn(failure.message(1).text(1));
    if (!failure.has(2)) callbacks.add(0, () -> scheduler.slaveLost(driver, SlaveID.parseFrom(agent)));
    else callbacks.add(0, () -> scheduler.executorLost(
          driver, ExecutorID.parseFrom(failure.bytes(2)), SlaveID.parseFrom(agent), (int) failure.number(3)));
  }

  private void reconcileTasksOn(String lostAgentId) {
    synchronized (unconfirmed) {
      agents.forEach((taskId, agentId) -> {
        if (agentId.equals(lostAgentId)) unconfirmed.put(taskId, taskOn(taskId, agentId));
      });
    }
    reconcileUnconfirmed();
  }

  /** The master rejected this framework, or another scheduler took it over. Resubscribing would only displace that scheduler. */
  private void fail(String reason) {
    boolean wasRunning = lifecycle.fail();
    subscription.hangUp();
    if (!wasRunning) return;
    log.severe("Aborting the driver: " + reason);
    callbacks.addError(() -> scheduler.error(driver, reason));
  }

  // --- Launches that did not reach the master ---

  private void reportLost(List<byte[]> tasks, String reason) {
    for (byte[] one : tasks) {
      MessageReader task = new MessageReader(one);
      agents.remove(task.message(2).text(1));
      byte[] status = new MessageWriter()
          .bytes(1, task.bytes(2))
          .number(2, framework.isPartitionAware() ? TASK_DROPPED : TASK_LOST)
          .text(4, "Not launched: " + reason)
          .bytes(5, task.bytes(3))
          .real(6, System.currentTimeMillis() / 1_000.0)
          .number(9, 0) // SOURCE_MASTER, as in libmesos.
          .number(10, REASON_MASTER_DISCONNECTED)
          .toBytes();
      callbacks.add(0, () -> scheduler.statusUpdate(driver, TaskStatus.parseFrom(status)));
    }
  }

  private void markUnconfirmed(List<byte[]> tasks) {
    synchronized (unconfirmed) {
      for (byte[] one : tasks) {
        MessageReader task = new MessageReader(one);
        unconfirmed.put(task.message(2).text(1), new MessageWriter().bytes(1, task.bytes(2)).bytes(2, task.bytes(3)));
      }
    }
  }

  /** Reconciles these tasks on every heartbeat until an update arrives, because a new master first waits for its agents. */
  private void reconcileUnconfirmed() {
    MessageWriter reconcile = new MessageWriter();
    synchronized (unconfirmed) {
      if (unconfirmed.isEmpty()) return;
      for (MessageWriter task : unconfirmed.values()) reconcile.message(1, task);
    }
    send(SchedulerCall.RECONCILE, reconcile);
  }
}
