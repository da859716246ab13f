package mesolite.driver;

import java.io.IOException;
import java.net.URI;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The host and port of a server. */
public final class Address {
  private static final Pattern TEXT = Pattern.compile("(?:https?://)?(?:[^@/]+@)?(\\[[0-9A-Fa-f:.]+]|[^\\s:/@\\[\\]]+)(?::(\\d{1,5}))?/?");

  public final String host;
  public final int port;
  /** Whether it was given as `https://`. */
  public final boolean isSecure;
  /** The TLS settings of a login context, or null for those of the process. */
  final Tls tls;

  private Address(String host, int port, boolean isSecure, Tls tls) {
    this.tls = tls;
    this.host = host;
    this.port = port;
    this.isSecure = isSecure;
  }

  /**
   * Parses `host`, `host:port`, a URL with these, or a libprocess PID such as `master@host:port`.
   *
   * @throws IllegalArgumentException if the text has none of these forms
   */
  public static Address parse(String text, int defaultPort) {
    Matcher match = TEXT.matcher(text.trim());
    int port = !match.matches() ? 0 : match.group(2) == null ? defaultPort : Integer.parseInt(match.group(2));
    if (port < 1 || port > 65_535) throw new IllegalArgumentException("expected HOST:PORT, got \"" + text + "\"");
    return new Address(match.group(1), port, text.trim().startsWith("https://"), null);
  }

  Address with(Tls settings) {
    return new Address(host, port, isSecure, settings);
  }

  /**
   * Returns the target of a redirect from this server. Masters redirect to `//HOST:PORT/PATH`, and older ones include the scheme.
   * A redirect never turns TLS off, because the credentials follow it.
   */
  Address redirectedTo(String location) throws IOException {
    URI target = URI.create(location);
    if (target.getAuthority() == null) throw new IOException("invalid redirect to \"" + location + "\"");
    String scheme = isSecure || "https".equals(target.getScheme()) ? "https://" : "";
    return parse(scheme + target.getAuthority(), MasterFinder.DEFAULT_PORT).with(tls);
  }

  boolean isSameServer(Address other) {
    return host.equalsIgnoreCase(other.host) && port == other.port;
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
