package mesolite.driver;

import java.util.logging.Level;
import java.util.logging.Logger;

/** Runs the callbacks of a scheduler or executor in order on one thread, and only while the driver is running. */
final class Callbacks {
  interface Callback {
    void run() throws Exception;
  }

  private static final Logger log = Logger.getLogger("org.apache.mesos.MesosDriver");

  private final Worker worker;
  private final DriverLifecycle lifecycle;
  private final Runnable abort;

  /** @param abort aborts the driver when a callback throws, as libmesos does */
  Callbacks(String name, DriverLifecycle lifecycle, Runnable abort) {
    worker = new Worker(name);
    this.lifecycle = lifecycle;
    this.abort = abort;
  }

  /** @param bytes the memory that the callback holds. The caller blocks while too much is queued, unless this is 0. */
  void add(int bytes, Callback callback) {
    worker.add(bytes, () -> {
      if (lifecycle.isRunning()) call(callback);
    });
  }

  /** Queues the `error()` callback of a driver that has just failed. */
  void addError(Callback callback) {
    worker.add(0, () -> {
      call(callback);
      lifecycle.errorReported();
    });
  }

  private void call(Callback callback) {
    try {
      callback.run();
    } catch (Throwable bug) { // Catch Errors too, because nothing else on this thread would report them.
      log.log(Level.SEVERE, "Aborting the driver because a callback threw", bug);
      abort.run();
    }
  }
}
