package mesolite.driver;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * TLS as configured by the `LIBPROCESS_SSL_…` variables, which libmesos also reads. The files are reread for each connection
 * because they may change.
 */
final class Tls {
  private static final Pattern CERTIFICATE = Pattern.compile("-----BEGIN CERTIFICATE-----([^-]+)-----END");
  private static final Pattern KEY = Pattern.compile("-----BEGIN PRIVATE KEY-----([^-]+)-----END");
  private static final char[] NO_PASSWORD = {};

  private final Map<String, String> variables;
  private final String caPem;

  Tls(Map<String, String> variables) {
    this(variables, null);
  }

  private Tls(Map<String, String> variables, String caPem) {
    this.variables = variables;
    this.caPem = caPem;
  }

  /** Verifies every server, whatever the variables say. @param caPem the only trusted CAs, or null for the default ones */
  static Tls trusting(String caPem, Map<String, String> variables) {
    Map<String, String> strict = new HashMap<>(variables);
    strict.put("LIBPROCESS_SSL_ENABLED", "false");
    strict.put("LIBPROCESS_SSL_VERIFY_SERVER_CERT", "true");
    return new Tls(strict, caPem);
  }

  /** Whether the server has the certificate of an agent machine of a cluster from `mesolite init`. */
  static boolean isAgentMachine(SSLSocket socket) throws IOException {
    return socket.getSession().getPeerPrincipal().getName().matches("(.*,)?OU=mesolite-agents(,.*)?");
  }

  /** Whether to use TLS for addresses without a scheme. */
  boolean isEnabled() {
    return isOn("ENABLED", false);
  }

  /** Whether to fall back to plain text for servers without TLS. */
  boolean supportsDowngrade() {
    return isEnabled() && isOn("SUPPORT_DOWNGRADE", false);
  }

  /** @param socket a connected socket. Closing the returned socket closes it too. */
  SSLSocket over(Socket socket, String host, int port) throws IOException {
    // As in libmesos, requiring client certificates implies verifying servers.
    boolean requiresCertificates = isOn("REQUIRE_CLIENT_CERT", false) || isOn("REQUIRE_CERT", false);
    boolean verifies = requiresCertificates || isOn("VERIFY_SERVER_CERT", isOn("VERIFY_CERT", !isEnabled()));
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(ownKeys(), verifies ? trusted() : new TrustManager[] {new TrustAll()}, null);
      SSLSocket secure = (SSLSocket) context.getSocketFactory().createSocket(socket, host, port, true);
      if (verifies) {
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS"); // The certificate must match the requested host name or address.
        secure.setSSLParameters(parameters);
      }
      secure.startHandshake();
      return secure;
    } catch (GeneralSecurityException e) {
      throw new SSLException("invalid TLS certificate or key: " + e.getMessage(), e);
    }
  }

  private TrustManager[] trusted() throws IOException, GeneralSecurityException {
    TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    String file = pathOf("CA_FILE");
    if (file == null) file = variables.get("MESOLITE_CA_FILE");
    if (caPem != null) factory.init(storeOf(certificatesOf(caPem, "the context")));
    else if (file == null && variables.containsKey("MESOLITE_CA"))
      factory.init(storeOf(certificatesOf(variables.get("MESOLITE_CA"), "MESOLITE_CA")));
    else factory.init(file == null || file.isEmpty() ? null : storeOf(certificatesIn(file))); // Null selects the JVM's trust store.
    return factory.getTrustManagers();
  }

  private KeyManager[] ownKeys() throws IOException, GeneralSecurityException {
    String certificate = pathOf("CERT_FILE");
    String key = pathOf("KEY_FILE");
    if (certificate == null || key == null) return null;
    KeyStore store = storeOf();
    store.setKeyEntry("own", keyIn(key), NO_PASSWORD, certificatesIn(certificate));
    KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, NO_PASSWORD);
    return factory.getKeyManagers();
  }

  private static KeyStore storeOf(Certificate... certificates) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (int i = 0; i < certificates.length; i++) store.setCertificateEntry("trusted" + i, certificates[i]);
    return store;
  }

  private static Certificate[] certificatesIn(String file) throws IOException, GeneralSecurityException {
    return certificatesOf(textOf(file), file);
  }

  private static Certificate[] certificatesOf(String text, String source) throws GeneralSecurityException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<Certificate> found = new ArrayList<>();
    for (Matcher pem = CERTIFICATE.matcher(text); pem.find(); ) // The file may also contain the key.
      found.add(factory.generateCertificate(new ByteArrayInputStream(Base64.getMimeDecoder().decode(pem.group(1)))));
    if (found.isEmpty()) throw new GeneralSecurityException(source + " contains no PEM certificate");
    return found.toArray(new Certificate[0]);
  }

  private static PrivateKey keyIn(String file) throws IOException, GeneralSecurityException {
    Matcher pem = KEY.matcher(textOf(file));
    if (!pem.find()) throw new GeneralSecurityException(file + " contains no PKCS #8 key; convert it with `openssl pkcs8 -topk8 -nocrypt`");
    PKCS8EncodedKeySpec key = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1)));
    try {
      return KeyFactory.getInstance("EC").generatePrivate(key);
    } catch (InvalidKeySpecException e) {
      return KeyFactory.getInstance("RSA").generatePrivate(key);
    }
  }

  private static String textOf(String file) throws IOException {
    return new String(Files.readAllBytes(Paths.get(file)), StandardCharsets.ISO_8859_1);
  }

  private String pathOf(String name) {
    String path = variables.get("LIBPROCESS_SSL_" + name);
    return path == null || path.isEmpty() ? null : path;
  }

  private boolean isOn(String name, boolean defaultValue) {
    String text = variables.get("LIBPROCESS_SSL_" + name);
    return text == null || text.isEmpty() ? defaultValue : text.equals("1") || text.equalsIgnoreCase("true");
  }

  /** Accepts any certificate, as Apache Mesos does unless verification is enabled. */
  private static final class TrustAll implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
