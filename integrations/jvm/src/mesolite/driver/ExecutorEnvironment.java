package mesolite.driver;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The environment variables that an agent passes to an executor. */
final class ExecutorEnvironment {
  private static final Pattern DURATION = Pattern.compile("(\\d+(?:\\.\\d+)?)(ns|us|ms|secs|mins|hrs|days|weeks)");
  private static final Pattern AGENT_PID = Pattern.compile("([^@]+)@.+");

  final String frameworkId;
  final String executorId;
  final String agentId;
  final Address agent;
  /** The path of the agent's executor API. */
  final String path;
  /** Null if the agent does not require authentication. */
  final String token;
  /** Whether tasks survive an agent restart. */
  final boolean isCheckpointed;
  final long recoveryMs;
  final long maxBackoffMs;
  final long shutdownGraceMs;

  /** @throws IllegalArgumentException naming the variable that is missing or invalid */
  ExecutorEnvironment(Map<String, String> variables) {
    frameworkId = needed(variables, "MESOS_FRAMEWORK_ID");
    executorId = needed(variables, "MESOS_EXECUTOR_ID");
    agentId = needed(variables, "MESOS_SLAVE_ID");
    String pid = needed(variables, "MESOS_SLAVE_PID"); // `slave(1)@IP:PORT`. The number distinguishes agents in one process.
    Matcher process = AGENT_PID.matcher(pid);
    if (!process.matches()) throw new IllegalArgumentException("MESOS_SLAVE_PID: expected slave(1)@IP:PORT, got \"" + pid + "\"");
    agent = Address.parse(pid, 5051);
    path = "/" + process.group(1) + "/api/v1/executor";
    token = variables.get("MESOS_EXECUTOR_AUTHENTICATION_TOKEN");
    isCheckpointed = "1".equals(variables.get("MESOS_CHECKPOINT"));
    // Use the Mesos defaults if the agent omits a variable.
    recoveryMs = durationMs(variables, "MESOS_RECOVERY_TIMEOUT", "15mins");
    maxBackoffMs = durationMs(variables, "MESOS_SUBSCRIPTION_BACKOFF_MAX", "2secs");
    shutdownGraceMs = durationMs(variables, "MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD", "5secs");
  }

  private static String needed(Map<String, String> variables, String name) {
    String value = variables.get(name);
    if (value != null && !value.isEmpty()) return value;
    throw new IllegalArgumentException(
        name + " is not set: executors are started by an agent, which sets this variable");
  }

  private static long durationMs(Map<String, String> variables, String name, String defaultValue) {
    String text = variables.getOrDefault(name, defaultValue);
    Matcher match = DURATION.matcher(text);
    if (!match.matches()) throw new IllegalArgumentException(name + ": expected a duration such as 5secs, got \"" + text + "\"");
    return (long) (Double.parseDouble(match.group(1)) * unitMs(match.group(2)));
  }

  private static double unitMs(String unit) {
    switch (unit) {
      case "ns":
        return 1e-6;
      case "us":
        return 1e-3;
      case "ms":
        return 1;
      case "secs":
        return 1_000;
      case "mins":
        return 60_000;
      case "hrs":
        return 3_600_000;
      case "days":
        return 86_400_000;
      default:
        return 7 * 86_400_000;
    }
  }
}
