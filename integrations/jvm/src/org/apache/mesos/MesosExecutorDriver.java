package org.apache.mesos;

import mesolite.driver.ExecutorSession;
import org.apache.mesos.Protos.Status;
import org.apache.mesos.Protos.TaskStatus;

/**
 * The executor driver of the Mesos Java API, without libmesos. It replaces the class of the same name in the executor's Mesos
 * jar, and connects to the agent that started the process.
 */
public class MesosExecutorDriver implements ExecutorDriver {
  private final ExecutorSession session;

  public MesosExecutorDriver(Executor executor) {
    if (executor == null) throw new NullPointerException("the driver needs an Executor");
    session = new ExecutorSession(this, executor, System.getenv());
  }

  public Status start() {
    return session.start();
  }

  public Status stop() {
    return session.stop();
  }

  public Status abort() {
    return session.abort();
  }

  public Status join() {
    return session.join();
  }

  public Status run() {
    return session.run();
  }

  /** If the agent is down, the update is delivered when it returns. The agent forwards it to the scheduler. */
  public Status sendStatusUpdate(TaskStatus status) {
    return session.update(status.toByteArray());
  }

  /** Delivery to the scheduler is best effort. */
  public Status sendFrameworkMessage(byte[] data) {
    return session.message(data);
  }
}
