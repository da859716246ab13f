package mesolite.driver;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/** The masters of a scheduler, and its default credentials. An address of another cluster disables the login context. */
public final class ClusterAccess {
  public final MasterFinder masters;
  /** The Authorization header for a framework without a credential, or null. */
  public final String authorization;

  /**
   * @param master an address for `MasterFinder.of`, or `file:///PATH` of a file that contains one. The word `mesolite` stands for
   *     MESOLITE_MASTER, or else the login context, or else `mesolite up`.
   * @throws IllegalArgumentException if the address or the context is invalid
   */
  public ClusterAccess(String master, Map<String, String> environment) {
    Map<String, String> variables = new HashMap<>(environment);
    variables.values().removeIf(String::isEmpty);
    boolean isDefault = master.equals("mesolite");
    String address = isDefault ? variables.get("MESOLITE_MASTER") : master;
    if (address != null && address.startsWith("file://")) address = read(address.substring("file://".length()));
    String name = variables.get("MESOLITE_CONTEXT");
    LoginContext context =
        address == null || name != null ? LoginContext.select(name, variables) : LoginContext.selectIfReadable(null, variables);
    String preferred = header(variables.get("MESOLITE_PRINCIPAL"), variables.get("MESOLITE_SECRET"), variables.get("MESOLITE_TOKEN"));
    if (context != null && (address == null || context.owns(address))) {
      masters = MasterList.of(context::latestMasters);
      authorization = preferred != null ? preferred : header(context.text("principal"), context.text("secret"), context.text("token"));
    } else {
      masters = MasterFinder.of(address == null ? "http://127.0.0.1:5050" : address);
      authorization = isDefault ? preferred : null;
    }
  }

  public static String basicAuthorization(String principal, String secret) {
    return "Basic " + Base64.getEncoder().encodeToString((principal + ":" + secret).getBytes(StandardCharsets.UTF_8));
  }

  private static String header(String principal, String secret, String token) {
    if (token != null) return "Bearer " + token.trim();
    return principal == null || secret == null ? null : basicAuthorization(principal, secret);
  }

  private static String read(String path) {
    try {
      return new String(Files.readAllBytes(Paths.get(path)), StandardCharsets.UTF_8).trim();
    } catch (IOException e) {
      throw new IllegalArgumentException("can't read the master's address from " + path, e);
    }
  }
}
