import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.mesos.Executor;
import org.apache.mesos.ExecutorDriver;
import org.apache.mesos.MesosExecutorDriver;
import org.apache.mesos.Protos.*;

/** Runs each task until it is killed or a message with its name arrives. Echoes every message. */
public class EchoExecutor implements Executor {
  private final Set<String> tasks = ConcurrentHashMap.newKeySet();

  public static void main(String[] args) {
    Status status = new MesosExecutorDriver(new EchoExecutor()).run();
    System.out.println("ended " + status);
    System.exit(status == Status.DRIVER_STOPPED ? 0 : 1);
  }

  public void registered(ExecutorDriver driver, ExecutorInfo executor, FrameworkInfo framework, SlaveInfo agent) {
    System.out.println("registered " + executor.getExecutorId().getValue() + " of " + framework.getName() + " on " + agent.getHostname());
  }

  public void reregistered(ExecutorDriver driver, SlaveInfo agent) {
    System.out.println("reregistered");
  }

  public void disconnected(ExecutorDriver driver) {
    System.out.println("disconnected");
  }

  public void launchTask(ExecutorDriver driver, TaskInfo task) {
    tasks.add(task.getTaskId().getValue());
    say(driver, task.getTaskId().getValue(), TaskState.TASK_RUNNING);
  }

  public void killTask(ExecutorDriver driver, TaskID task) {
    if (tasks.remove(task.getValue())) say(driver, task.getValue(), TaskState.TASK_KILLED);
  }

  public void frameworkMessage(ExecutorDriver driver, byte[] data) {
    if (tasks.remove(new String(data))) say(driver, new String(data), TaskState.TASK_FINISHED);
    driver.sendFrameworkMessage(data);
  }

  public void shutdown(ExecutorDriver driver) {
    for (String task : tasks) say(driver, task, TaskState.TASK_KILLED);
    driver.stop();
  }

  public void error(ExecutorDriver driver, String message) {
    java.util.concurrent.locks.LockSupport.parkNanos(300_000_000); // run() must wait for a slow callback.
    System.out.println("error " + message);
  }

  private static void say(ExecutorDriver driver, String task, TaskState state) {
    driver.sendStatusUpdate(TaskStatus.newBuilder().setTaskId(TaskID.newBuilder().setValue(task)).setState(state).build());
  }
}
