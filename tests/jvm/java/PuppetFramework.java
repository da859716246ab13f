import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import org.apache.mesos.MesosNativeLibrary;
import org.apache.mesos.MesosSchedulerDriver;
import org.apache.mesos.Protos.*;
import org.apache.mesos.Scheduler;
import org.apache.mesos.SchedulerDriver;

/** A framework that executes commands from its standard input, and prints a line for each callback. */
public class PuppetFramework implements Scheduler {
  private final Deque<Offer> offers = new ArrayDeque<>();
  private final List<TaskStatus> updates = new ArrayList<>();
  private final FrameworkInfo info;
  private FrameworkID id;
  private TaskInfo last;

  private PuppetFramework(FrameworkInfo info) {
    this.info = info;
  }

  /**
   * The arguments are MASTER and any of `explicit` (acknowledgements), `id=FRAMEWORK`, `role=ROLE`, `suppressed` and
   * `secret=SECRET`.
   */
  public static void main(String[] args) throws Exception {
    MesosNativeLibrary.load();
    List<String> options = Arrays.asList(args).subList(1, args.length);
    FrameworkInfo.Builder info = FrameworkInfo.newBuilder().setUser("").setName("puppet").setFailoverTimeout(600).setCheckpoint(true);
    if (option(options, "id") != null) info.setId(FrameworkID.newBuilder().setValue(option(options, "id")));
    if (option(options, "role") != null) info.setRole(option(options, "role"));
    PuppetFramework puppet = new PuppetFramework(info.build());
    boolean implicit = !options.contains("explicit");
    String secret = option(options, "secret");
    MesosSchedulerDriver driver =
        options.contains("suppressed")
            ? suppressed(puppet, args[0])
            : secret == null
            ? new MesosSchedulerDriver(puppet, puppet.info, args[0], implicit)
            : new MesosSchedulerDriver(puppet, puppet.info, args[0], implicit, credential(secret));
    Thread commands = new Thread(() -> puppet.obey(driver));
    commands.setDaemon(true);
    commands.start();
    System.out.println("ended " + driver.run());
    System.out.println("stopped " + driver.stop());
  }

  private static String option(List<String> options, String name) {
    for (String one : options) if (one.startsWith(name + "=")) return one.substring(name.length() + 1);
    return null;
  }

  /** Creates a driver that starts with its role suppressed. Only newer jars have this constructor. */
  private static MesosSchedulerDriver suppressed(PuppetFramework puppet, String master) throws Exception {
    return MesosSchedulerDriver.class
        .getConstructor(Scheduler.class, FrameworkInfo.class, Collection.class, String.class, boolean.class)
        .newInstance(puppet, puppet.info, Collections.singletonList(puppet.info.getRole()), master, true);
  }

  private static Credential credential(String secret) {
    return Credential.newBuilder().setPrincipal("puppet").setSecret(secret).build();
  }

  private void obey(MesosSchedulerDriver driver) {
    try {
      BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] words = line.split(" ", 3);
        obey(driver, words[0], words.length > 1 ? words[1] : "", words.length > 2 ? words[2] : "");
      }
    } catch (Throwable e) {
      e.printStackTrace();
    }
    Runtime.getRuntime().halt(0); // The test has exited.
  }

  private void obey(MesosSchedulerDriver driver, String command, String name, String rest) throws Exception {
    switch (command) {
      case "launch":
        launch(driver, task(name).setCommand(CommandInfo.newBuilder().setValue(rest)));
        break;
      case "execute": // The rest of the line is the command of the task's executor.
        launch(driver, task(name).setExecutor(ExecutorInfo.newBuilder()
            .setExecutorId(ExecutorID.newBuilder().setValue("echo"))
            .setCommand(CommandInfo.newBuilder().setValue(rest))));
        break;
      case "kill":
        driver.killTask(TaskID.newBuilder().setValue(name).build());
        break;
      case "message":
        driver.sendFrameworkMessage(last.getExecutor().getExecutorId(), last.getSlaveId(), name.getBytes("UTF-8"));
        break;
      case "acknowledge":
        synchronized (this) {
          for (TaskStatus update : updates) driver.acknowledgeStatusUpdate(update);
          updates.clear();
        }
        break;
      case "reconcile":
        driver.reconcileTasks(Collections.<TaskStatus>emptyList());
        break;
      case "request":
        Resource.Builder cpus = Resource.newBuilder().setName("cpus").setType(Value.Type.SCALAR);
        cpus.setScalar(Value.Scalar.newBuilder().setValue(1));
        driver.requestResources(Collections.singletonList(Request.newBuilder().addResources(cpus).build()));
        break;
      case "suppress":
        driver.suppressOffers();
        break;
      case "revive":
        driver.reviveOffers();
        break;
      case "rename": // Only newer jars support this.
        FrameworkInfo renamed = info.toBuilder().setId(id).setName(name).build();
        Method update = driver.getClass().getMethod("updateFramework", FrameworkInfo.class, Collection.class);
        update.invoke(driver, renamed, Collections.emptyList());
        break;
      case "abort":
        driver.abort();
        break;
      case "stop":
        driver.stop(name.equals("failover"));
        break;
      default:
        throw new IllegalArgumentException(command);
    }
  }

  private static TaskInfo.Builder task(String name) {
    return TaskInfo.newBuilder().setName(name).setTaskId(TaskID.newBuilder().setValue(name))
        .addResources(scalar("cpus", 0.1)).addResources(scalar("mem", 64));
  }

  private static Resource scalar(String name, double value) {
    return Resource.newBuilder().setName(name).setType(Value.Type.SCALAR).setScalar(Value.Scalar.newBuilder().setValue(value)).build();
  }

  private synchronized void launch(SchedulerDriver driver, TaskInfo.Builder task) throws InterruptedException {
    while (offers.isEmpty()) wait();
    Offer offer = offers.removeLast();
    last = task.setSlaveId(offer.getSlaveId()).build();
    driver.launchTasks(offer.getId(), Collections.singletonList(last), Filters.newBuilder().setRefuseSeconds(0).build());
  }

  public void registered(SchedulerDriver driver, FrameworkID id, MasterInfo master) {
    this.id = id;
    System.out.println("registered " + id.getValue() + " at " + master.getPort());
  }

  public void reregistered(SchedulerDriver driver, MasterInfo master) {
    System.out.println("reregistered at " + master.getPort());
  }

  public synchronized void resourceOffers(SchedulerDriver driver, List<Offer> more) {
    System.out.println("offers " + more.size());
    offers.addAll(more);
    notifyAll();
  }

  public synchronized void offerRescinded(SchedulerDriver driver, OfferID id) {
    offers.removeIf(offer -> offer.getId().equals(id));
    System.out.println("rescinded");
  }

  public synchronized void statusUpdate(SchedulerDriver driver, TaskStatus status) {
    updates.add(status);
    System.out.println(status.getTaskId().getValue() + " " + status.getState() + " " + status.getMessage());
    if (status.getTaskId().getValue().equals("poison")) throw new IllegalStateException("the framework has a bug");
  }

  public void frameworkMessage(SchedulerDriver driver, ExecutorID executor, SlaveID agent, byte[] data) {
    System.out.println("message " + new String(data));
  }

  public void disconnected(SchedulerDriver driver) {
    System.out.println("disconnected");
  }

  public void slaveLost(SchedulerDriver driver, SlaveID agent) {
    System.out.println("agent lost");
  }

  public void executorLost(SchedulerDriver driver, ExecutorID executor, SlaveID agent, int status) {
    System.out.println("executor lost " + executor.getValue());
  }

  public void error(SchedulerDriver driver, String message) {
    java.util.concurrent.locks.LockSupport.parkNanos(300_000_000); // run() must wait for a slow callback.
    System.out.println("error " + message);
  }
}
