package mesolite.driver;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The host and port of a server. */
public final class Address {
  private static final Pattern TEXT = Pattern.compile("(?:https?://)?(?:[^@/]+@)?(\\[[0-9A-Fa-f:.]+]|[^\\s:/@\\[\\]]+)(?::(\\d{1,5}))?/?");

  public final String host;
  public final int port;
  /** Whether it was given as `https://`. */
  public final boolean isSecure;

  private Address(String host, int port, boolean isSecure) {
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
    return new Address(match.group(1), port, text.trim().startsWith("https://"));
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
