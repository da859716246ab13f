package mesolite.driver;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs work sequentially on its own thread. Callers block when the queue's memory limit is reached. */
public final class Worker {
  private static final int MAX_WAITING_BYTES = 64 * 1024 * 1024; // The size limit of one call to a master.

  private static final int IDLE_SECONDS = 30;

  private final Semaphore capacity = new Semaphore(MAX_WAITING_BYTES);
  private final ThreadPoolExecutor thread;

  public Worker(String name) {
    thread = new ThreadPoolExecutor(1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> daemon(name, work));
    thread.allowCoreThreadTimeOut(true); // A process may create many drivers and never stop some of them.
  }

  /** Creates a thread that does not keep the framework's process alive. */
  public static Thread daemon(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  /** @param bytes the memory that the work holds until it is done. Work of 0 bytes never blocks the caller. */
  public void add(int bytes, Runnable work) {
    int needed = Math.min(bytes, MAX_WAITING_BYTES);
    capacity.acquireUninterruptibly(needed);
    try {
      thread.execute(
          () -> {
            try {
              work.run();
            } finally {
              capacity.release(needed);
            }
          });
    } catch (RejectedExecutionException e) { // The worker has been shut down.
      capacity.release(needed);
    }
  }

  /** Rejects new work, and waits until the queued work is done or the timeout expires. */
  public void end(long timeoutMs) {
    thread.shutdown();
    try {
      thread.awaitTermination(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
