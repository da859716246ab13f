package mesolite.driver;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** A context of `mesolite login`. The rules are those of packages/client/src/contexts. */
final class LoginContext {
  private final String name;
  private final Map<?, ?> fields;
  private final Map<String, String> variables;
  private final List<String> urls = new ArrayList<>();

  private LoginContext(String name, Map<?, ?> fields, Map<String, String> variables) {
    this.name = name;
    this.fields = fields;
    this.variables = variables;
    if (fields.get("master") instanceof List) for (Object url : (List<?>) fields.get("master")) urls.add(String.valueOf(url));
    if (urls.isEmpty()) throw new IllegalArgumentException("The context \"" + name + "\" has no master. Run \"mesolite login\" again");
  }

  /**
   * @param name null for the current context
   * @param variables the environment, without empty variables
   * @return null for the built-in local context
   * @throws IllegalArgumentException if the context is missing or invalid
   */
  static LoginContext select(String name, Map<String, String> variables) {
    if ("local".equals(name)) return null;
    Path machine = machineFile(variables.getOrDefault("MESOLITE_DIR", "/var/lib/mesolite/machine"));
    if ("machine".equals(name)) return new LoginContext(name, read(machine), variables);
    Map<?, ?> file = readContexts(variables);
    if (name == null && file.get("current") != null) return select(file.get("current").toString(), variables);
    if (name == null) return Files.isReadable(machine) ? select("machine", variables) : null;
    Object stored = file.get("contexts") instanceof Map ? ((Map<?, ?>) file.get("contexts")).get(name) : null;
    if (!(stored instanceof Map))
      throw new IllegalArgumentException(
          "There is no context \"" + name + "\". See \"mesolite context list\", or add one with \"mesolite login URL\"");
    Object dir = ((Map<?, ?>) stored).get("machineDir");
    return new LoginContext(name, dir == null ? (Map<?, ?>) stored : read(machineFile(dir.toString())), variables);
  }

  /** Like `select`, but returns null instead of throwing. */
  static LoginContext selectIfReadable(String name, Map<String, String> variables) {
    try {
      return select(name, variables);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** @return null if the field is absent */
  String text(String field) {
    return fields.get(field) instanceof String ? (String) fields.get(field) : null;
  }

  /** Rereads the addresses, which the CLI and the member daemon update when masters join or leave. */
  List<Address> latestMasters() {
    LoginContext latest = text("clusterId") == null ? null : selectIfReadable(name, variables);
    boolean isSameCluster = latest != null && text("clusterId").equals(latest.text("clusterId"));
    Tls tls = Tls.trusting(text("ca"), variables);
    List<Address> masters = new ArrayList<>();
    for (String url : isSameCluster ? latest.urls : urls) masters.add(Address.parse(url, url.startsWith("https:") ? 443 : 80).with(tls));
    return masters;
  }

  /** Whether the master argument of a framework names only servers of this context. */
  boolean owns(String master) {
    if (!master.startsWith("zk://"))
      return Arrays.stream(master.split(",", -1))
          .map(address -> address.trim().replaceAll("/+$", ""))
          .allMatch(address -> urls.contains(address) || urls.contains("https://" + address) || urls.contains("http://" + address));
    // The parts of zk://SERVERS/PATH.
    String[] given = master.split("/+", 3);
    String[] own = String.valueOf(text("zookeeper")).split("/+", 3);
    if (given.length < 3 || own.length < 3 || !given[2].equals(own[2])) return false;
    return Arrays.asList(own[1].split(",")).containsAll(Arrays.asList(given[1].split(",", -1)));
  }

  private static Path machineFile(String dir) {
    return Paths.get(dir, "private", "context.json");
  }

  private static Map<?, ?> readContexts(Map<String, String> variables) {
    Path config = Paths.get(variables.getOrDefault("XDG_CONFIG_HOME", ""));
    if (!config.isAbsolute() && !variables.containsKey("HOME")) return Collections.emptyMap();
    Path path = (config.isAbsolute() ? config : Paths.get(variables.get("HOME"), ".config")).resolve("mesolite/contexts.json");
    Map<?, ?> file = Files.exists(path) ? read(path) : Collections.emptyMap();
    if (file.get("format") != null && !file.get("format").equals(1.0))
      throw new IllegalArgumentException(path + " was written by a newer release of Mesolite. Use the driver of that release");
    return file;
  }

  private static Map<?, ?> read(Path path) {
    try {
      Map<?, ?> value = Json.parseObject(new String(Files.readAllBytes(path), StandardCharsets.UTF_8));
      if (value != null) return value;
    } catch (IOException e) {
      throw new IllegalArgumentException("Cannot read the context in " + path + ". Run \"mesolite login URL\"", e);
    }
    throw new IllegalArgumentException(path + " is not valid JSON. Fix the file, or delete it and run \"mesolite login\" again");
  }
}
