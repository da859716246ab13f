package mesolite.driver;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.UUID;
import java.util.logging.Logger;
import mesolite.driver.Subscription.Outcome;
import org.apache.mesos.Executor;
import org.apache.mesos.ExecutorDriver;
import org.apache.mesos.Protos.ExecutorInfo;
import org.apache.mesos.Protos.FrameworkInfo;
import org.apache.mesos.Protos.SlaveInfo;
import org.apache.mesos.Protos.Status;
import org.apache.mesos.Protos.TaskID;
import org.apache.mesos.Protos.TaskInfo;

/** Connects an executor that uses the v0 Java API to its agent over the v1 executor API. */
public final class ExecutorSession implements Subscriber {
  private static final Logger log = Logger.getLogger("org.apache.mesos.MesosExecutorDriver");

  // Call types.
  private static final int SUBSCRIBE = 1;
  private static final int UPDATE = 2;
  private static final int MESSAGE = 3;
  private static final int SOURCE_EXECUTOR = 2;

  private final ExecutorDriver driver;
  private final Executor executor;
  private final Map<String, String> variables;
  private final DriverLifecycle lifecycle = new DriverLifecycle();
  private final Callbacks callbacks = new Callbacks("mesos-executor-callbacks", lifecycle, this::abort);
  private final Unacknowledged unacknowledged = new Unacknowledged();
  private ExecutorEnvironment environment; // This and the next field are set in start().
  private Subscription subscription;

  // Only the listener thread uses these fields.
  private boolean hasRegistered;
  private boolean isShuttingDown;
  private long disconnectedSince;

  public ExecutorSession(ExecutorDriver driver, Executor executor, Map<String, String> variables) {
    this.driver = driver;
    this.executor = executor;
    this.variables = variables;
  }

  // --- Lifecycle ---

  public Status start() {
    if (!lifecycle.start()) return lifecycle.status();
    try {
      environment = new ExecutorEnvironment(variables);
    } catch (IllegalArgumentException e) {
      fail(e.getMessage());
      return lifecycle.status();
    }
    String authorization = environment.token == null ? null : "Bearer " + environment.token;
    // A restarted agent waits for its executors only as long as the maximum backoff. Using half of it leaves time to respond.
    int maxBackoffMs = (int) Math.max(2, environment.maxBackoffMs / 2);
    subscription = new Subscription("mesos-executor", this, environment.path, authorization, maxBackoffMs);
    disconnectedSince = System.nanoTime();
    subscription.start();
    return lifecycle.status();
  }

  /** Waits until the executor's pending calls have been sent to the agent. */
  public Status stop() {
    Status before = lifecycle.stop();
    if (before != Status.DRIVER_RUNNING && before != Status.DRIVER_ABORTED) return before;
    if (subscription != null) subscription.finish();
    lifecycle.left();
    return before == Status.DRIVER_ABORTED ? before : Status.DRIVER_STOPPED;
  }

  public Status abort() {
    if (lifecycle.abort() && subscription != null) subscription.hangUp();
    return lifecycle.status();
  }

  public Status run() {
    return lifecycle.run(this::start);
  }

  public Status join() {
    return lifecycle.join();
  }

  // --- Calls ---

  /** @param status a TaskStatus. The driver overwrites the agent ID, executor ID, timestamp, source and UUID. */
  public Status update(byte[] status) {
    if (!lifecycle.isRunning()) return lifecycle.status();
    UUID uuid = UUID.randomUUID();
    byte[] whole = MessageWriter.copyOf(status)
        .message(5, new MessageWriter().text(1, environment.agentId))
        .real(6, System.currentTimeMillis() / 1_000.0)
        .message(7, new MessageWriter().text(1, environment.executorId))
        .number(9, SOURCE_EXECUTOR)
        .bytes(11, ByteBuffer.allocate(16).putLong(uuid.getMostSignificantBits()).putLong(uuid.getLeastSignificantBits()).array())
        .toBytes();
    if (unacknowledged.add(uuid, whole)) sendUpdate(uuid, whole);
    else log.warning("Dropped a status update: too many updates are waiting for the agent");
    return lifecycle.status();
  }

  /** An update that does not arrive is resent with the next SUBSCRIBE. */
  private void sendUpdate(UUID uuid, byte[] status) {
    subscription.call(call(UPDATE, 5, new MessageWriter().bytes(1, status)), (outcome, reason) -> {
      if (outcome != Outcome.REFUSED) return;
      log.warning("The agent rejected a status update: " + reason);
      unacknowledged.forget(uuid);
    });
  }

  public Status message(byte[] data) {
    if (lifecycle.isRunning()) subscription.call(call(MESSAGE, 6, new MessageWriter().bytes(2, data)), (outcome, reason) -> {
      if (outcome != Outcome.ACCEPTED) log.fine("A message to the scheduler was lost: " + reason);
    });
    return lifecycle.status();
  }

  private byte[] call(int type, int field, MessageWriter contents) {
    return new MessageWriter()
        .message(1, new MessageWriter().text(1, environment.executorId))
        .message(2, new MessageWriter().text(1, environment.frameworkId))
        .number(3, type)
        .message(field, contents)
        .toBytes();
  }

  // --- Subscriber implementation ---

  @Override
  public Address findServer() {
    return environment.agent;
  }

  @Override
  public byte[] subscribeCall() {
    return call(SUBSCRIBE, 4, unacknowledged.toCall());
  }

  @Override
  public void received(byte[] record) throws IOException {
    MessageReader event = new MessageReader(record);
    switch ((int) event.number(1)) {
      case 1: // SUBSCRIBED
        subscribed(event.message(2));
        break;
      case 2: // LAUNCH
        launch(event.message(4).bytes(1));
        break;
      case 8: // LAUNCH_GROUP
        for (byte[] task : event.message(8).message(1).all(1)) launch(task);
        break;
      case 3: // KILL
        byte[] killed = event.message(5).bytes(1);
        callbacks.add(0, () -> executor.killTask(driver, TaskID.parseFrom(killed)));
        break;
      case 4: // ACKNOWLEDGED
        ByteBuffer uuid = ByteBuffer.wrap(event.message(3).bytes(2));
        unacknowledged.acknowledged(event.message(3).message(1).text(1), new UUID(uuid.getLong(), uuid.getLong()));
        break;
      case 5: // MESSAGE
        byte[] data = event.message(6).bytes(1);
        callbacks.add(data.length, () -> executor.frameworkMessage(driver, data));
        break;
      case 6: // ERROR
        fail(event.message(7).text(1));
        break;
      case 7: // SHUTDOWN
        shutDown("The agent is shutting down this executor");
        break;
      default: // Heartbeats.
    }
  }

  /** Checkpointed tasks survive an agent restart. Other tasks are shut down, because no agent will recover them. */
  @Override
  public void disconnected(String reason, boolean wasSubscribed) {
    if (wasSubscribed) disconnectedSince = System.nanoTime();
    long disconnectedMs = (System.nanoTime() - disconnectedSince) / 1_000_000;
    if (isShuttingDown) {
      subscription.hangUp();
    } else if (hasRegistered && !environment.isCheckpointed) {
      shutDown("Shutting down because the agent disconnected and checkpointing is disabled: " + reason);
    } else if (disconnectedMs > environment.recoveryMs) {
      shutDown("The agent did not recover within " + environment.recoveryMs / 1_000 + " s");
    } else if (wasSubscribed) {
      log.warning("Disconnected from the agent: " + reason);
      callbacks.add(0, () -> executor.disconnected(driver));
    }
  }

  @Override
  public void refused(String reason) {
    fail(reason);
  }

  private void subscribed(MessageReader event) throws IOException {
    subscription.setReadTimeout(0); // Agents send a heartbeat only every 30 minutes.
    byte[] agent = event.bytes(3);
    if (hasRegistered) callbacks.add(0, () -> executor.reregistered(driver, SlaveInfo.parseFrom(agent)));
    else callbacks.add(0, () -> executor.registered(
          driver, ExecutorInfo.parseFrom(event.bytes(1)), FrameworkInfo.parseFrom(event.bytes(2)), SlaveInfo.parseFrom(agent)));
    hasRegistered = true;
    // SUBSCRIBE lacks the updates created while it was in flight, so resend all. The agent deduplicates them by UUID.
    unacknowledged.updates().forEach(this::sendUpdate);
  }

  private void launch(byte[] task) {
    unacknowledged.launched(task);
    callbacks.add(task.length, () -> executor.launchTask(driver, TaskInfo.parseFrom(task)));
  }

  /**
   * Asks the executor to kill its tasks, report that, and stop the driver or exit. If it does not within the grace period, the
   * process is halted. The agent normally does that, but it may be gone.
   */
  private void shutDown(String reason) {
    if (isShuttingDown) return;
    isShuttingDown = true;
    log.info(reason);
    callbacks.add(0, () -> executor.shutdown(driver));
    if (!variables.containsKey("MESOS_LOCAL")) Worker.daemon("mesos-executor-end", this::endProcess).start();
  }

  private void endProcess() {
    try {
      Thread.sleep(environment.shutdownGraceMs);
    } catch (InterruptedException e) {
      // This thread is never interrupted.
    }
    Runtime.getRuntime().halt(1);
  }

  private void fail(String reason) {
    if (!lifecycle.fail()) return;
    log.severe("Aborting the driver: " + reason);
    if (subscription != null) subscription.hangUp();
    callbacks.addError(() -> executor.error(driver, reason));
  }
}
