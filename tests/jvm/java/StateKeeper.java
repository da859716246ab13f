import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.mesos.state.State;
import org.apache.mesos.state.Variable;
import org.apache.mesos.state.ZooKeeperState;

/**
 * The arguments are SERVERS, CREDENTIALS (which may be empty) and any of these commands: `NAME` prints a variable, `NAME=VALUE`
 * stores it, `+NAME` stores a megabyte, `-NAME` expunges a variable, and `?` lists all names.
 */
public class StateKeeper {
  public static void main(String[] args) throws Exception {
    String root = System.getProperty("root", "/framework/state");
    State state = args[1].isEmpty()
      ? new ZooKeeperState(args[0], 10, TimeUnit.SECONDS, root)
      : new ZooKeeperState(args[0], 10, TimeUnit.SECONDS, root, "digest", args[1].getBytes("UTF-8"));
    for (String order : List.of(args).subList(2, args.length)) {
      if (order.equals("?")) System.out.println("names " + namesOf(state));
      else if (order.startsWith("-")) System.out.println("expunged " + state.expunge(state.fetch(order.substring(1)).get()).get());
      else if (order.startsWith("+")) state.store(state.fetch(order).get().mutate(new byte[1_000_000])).get();
      else if (order.contains("=")) store(state, order.split("=", 2));
      else System.out.println(order + " is " + new String(state.fetch(order).get().value(), "UTF-8"));
    }
    System.exit(0);
  }

  private static List<String> namesOf(State state) throws Exception {
    List<String> names = new ArrayList<>();
    state.names().get().forEachRemaining(names::add);
    names.sort(null);
    return names;
  }

  /** Also simulates a second client that fetched the same value and stores it too late. */
  private static void store(State state, String[] pair) throws Exception {
    Variable ours = state.fetch(pair[0]).get();
    Variable theirs = state.fetch(pair[0]).get();
    Variable stored = state.store(ours.mutate(pair[1].getBytes("UTF-8"))).get();
    Variable late = state.store(theirs.mutate("too late".getBytes("UTF-8"))).get();
    Variable next = state.store(stored.mutate((pair[1] + "!").getBytes("UTF-8"))).get();
    System.out.println("stored " + (stored != null) + " " + (late != null) + " " + (next != null));
  }
}
