package mesolite.driver;

import org.apache.mesos.Protos.Status;

/** The lifecycle of a driver: it is started once, and then stopped, aborted or both. */
public final class DriverLifecycle {
  private Status status = Status.DRIVER_NOT_STARTED;
  private boolean isLeaving;
  private boolean isReportingError;

  public synchronized Status status() {
    return status;
  }

  public synchronized boolean isRunning() {
    return status == Status.DRIVER_RUNNING;
  }

  /** @return true if the driver had not been started before */
  public synchronized boolean start() {
    if (status != Status.DRIVER_NOT_STARTED) return false;
    status = Status.DRIVER_RUNNING;
    return true;
  }

  /** @return true if the driver was running */
  public synchronized boolean abort() {
    if (status != Status.DRIVER_RUNNING) return false;
    status = Status.DRIVER_ABORTED;
    notifyAll();
    return true;
  }

  /** Like `abort`, but the threads in `join` resume only after `errorReported`, because the process may exit as soon as they do. */
  public synchronized boolean fail() {
    if (!abort()) return false;
    isReportingError = true;
    return true;
  }

  public synchronized void errorReported() {
    isReportingError = false;
    notifyAll();
  }

  /**
   * Stops a started driver. Threads in `join` resume only after `left`, because the process may exit as soon as they do.
   *
   * @return the previous status
   */
  public synchronized Status stop() {
    Status before = status;
    if (before != Status.DRIVER_RUNNING && before != Status.DRIVER_ABORTED) return before;
    status = Status.DRIVER_STOPPED;
    isLeaving = true;
    return before;
  }

  /** Signals that a stopped driver has sent its final calls. */
  public synchronized void left() {
    isLeaving = false;
    notifyAll();
  }

  /**
   * Blocks while the driver is running. As in libmesos, a later call does not wait for `error()`: the caller may be that callback,
   * or a shutdown hook that the callback waits for.
   */
  public synchronized Status join() {
    return await(isRunning());
  }

  /** Starts the driver and joins it. It also waits for `error()` if the start itself fails. */
  public Status run(Runnable start) {
    Status before = status();
    start.run();
    return await(before == Status.DRIVER_NOT_STARTED || before == Status.DRIVER_RUNNING);
  }

  private synchronized Status await(boolean awaitsError) {
    while (status == Status.DRIVER_RUNNING || isLeaving || (awaitsError && isReportingError)) {
      try {
        wait();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    return status;
  }
}
