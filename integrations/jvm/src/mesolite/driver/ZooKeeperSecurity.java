package mesolite.driver;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.HashMap;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

/**
 * Mutual authentication with ZooKeeper, configured by the variables `MESOS_ZK_SSL_…` and `MESOS_ZK_SASL_CREDENTIAL`, which are
 * named after the daemon flags. The files are reread for each connection because they may change.
 */
final class ZooKeeperSecurity {
  private static final String[] FILES = {"CA_FILE", "CERT_FILE", "KEY_FILE"};
  private static final String[] MECHANISMS = {"DIGEST-MD5"};
  /** ZooKeeper clients and servers use these names regardless of their host names. */
  private static final String SERVICE = "zookeeper";
  private static final String SERVER = "zk-sasl-md5";

  private final Tls tls;
  private final String credential;

  ZooKeeperSecurity(Map<String, String> variables) {
    Map<String, String> files = new HashMap<>();
    for (String name : FILES) {
      String path = pathOf(variables, "MESOS_ZK_SSL_" + name);
      if (path != null) files.put("LIBPROCESS_SSL_" + name, path);
    }
    if (files.containsKey("LIBPROCESS_SSL_CERT_FILE") != files.containsKey("LIBPROCESS_SSL_KEY_FILE"))
      throw new IllegalArgumentException("MESOS_ZK_SSL_CERT_FILE and MESOS_ZK_SSL_KEY_FILE must be set together");
    tls = files.isEmpty() ? null : new Tls(files);
    credential = pathOf(variables, "MESOS_ZK_SASL_CREDENTIAL");
  }

  /** @param socket a connected socket. Closing the returned socket closes it too. */
  Socket over(Socket socket, Address server) throws IOException {
    return tls == null ? socket : tls.over(socket, server.host, server.port);
  }

  boolean logsIn() {
    return credential != null;
  }

  interface Exchange {
    /** Sends one SASL token and returns the server's response. */
    byte[] with(byte[] token) throws IOException;
  }

  /** The password is never sent, and the server must prove that it knows it too. */
  void logIn(Exchange exchange) throws IOException {
    String[] login = readCredential();
    SaslClient client = Sasl.createSaslClient(MECHANISMS, login[0], SERVICE, SERVER, null, wanted -> handleCallbacks(wanted, login));
    if (client == null) throw new SaslException("this JVM does not support DIGEST-MD5");
    try {
      byte[] challenge = exchange.with(new byte[0]);
      if (challenge.length == 0) throw new SaslException("SASL is not enabled: the server's jaas.conf has no DigestLoginModule");
      while (!client.isComplete()) {
        byte[] token = client.evaluateChallenge(challenge);
        if (!client.isComplete()) challenge = exchange.with(token);
      }
    } finally {
      client.dispose();
    }
  }

  private static void handleCallbacks(Callback[] wanted, String[] login) throws UnsupportedCallbackException {
    for (Callback one : wanted) {
      if (one instanceof NameCallback) ((NameCallback) one).setName(login[0]);
      else if (one instanceof PasswordCallback) ((PasswordCallback) one).setPassword(login[1].toCharArray());
      else if (one instanceof RealmCallback) ((RealmCallback) one).setText(((RealmCallback) one).getDefaultText());
      else throw new UnsupportedCallbackException(one);
    }
  }

  private String[] readCredential() throws IOException {
    String text = new String(Files.readAllBytes(Paths.get(credential)), StandardCharsets.UTF_8).replace("\uFEFF", "").trim();
    String[] words = text.split("\\s+");
    if (words.length != 2 || text.startsWith("{"))
      throw new IOException("MESOS_ZK_SASL_CREDENTIAL=" + credential + ": expected a file with one line NAME PASSWORD");
    return words;
  }

  private static String pathOf(Map<String, String> variables, String name) {
    String path = variables.get(name);
    return path == null || path.isEmpty() ? null : path.replaceFirst("^file://", "");
  }
}
