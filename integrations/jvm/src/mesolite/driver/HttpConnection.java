package mesolite.driver;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;

/**
 * A single HTTP connection for sequential requests. Unlike the JDK's client, it never resends a request, and `close` from another
 * thread immediately unblocks any pending operation.
 */
public final class HttpConnection implements Closeable {
  private static final int CONNECT_MS = 5_000;
  private static final int MAX_LINE_BYTES = 16_384;
  private static final int MAX_HEADERS = 200;

  private static final Tls TLS = new Tls(System.getenv());

  private final Address address;
  private volatile Socket socket = new Socket();
  private volatile boolean isClosed;
  private boolean isAgentMachine;
  private InputStream in;
  private OutputStream out;

  public HttpConnection(Address address) {
    this.address = address;
  }

  /** @param readTimeoutMs the read timeout before and during a response; 0 disables it */
  public void open(int readTimeoutMs) throws IOException {
    connect(readTimeoutMs);
    Socket stream = socket;
    Tls tls = address.tls == null ? TLS : address.tls;
    if (address.isSecure || tls.isEnabled()) {
      try {
        stream = tls.over(socket, host(), address.port);
        isAgentMachine = Tls.isAgentMachine((SSLSocket) stream);
      } catch (SSLHandshakeException e) {
        throw new IOException(address + " can't be trusted: " + e.getMessage(), e);
      } catch (IOException e) {
        // A server without TLS sends something else or closes the connection.
        if (!tls.supportsDowngrade() || isClosed) throw e;
        socket.close();
        socket = new Socket();
        connect(readTimeoutMs);
        stream = socket;
      }
    }
    in = new BufferedInputStream(stream.getInputStream(), 65_536);
    out = stream.getOutputStream();
  }

  private void connect(int readTimeoutMs) throws IOException {
    if (isClosed) socket.close(); // `close` ran before this socket was created.
    socket.connect(new InetSocketAddress(host(), address.port), CONNECT_MS);
    socket.setTcpNoDelay(true);
    setReadTimeout(readTimeoutMs);
  }

  private String host() {
    return address.host.replaceAll("[\\[\\]]", "");
  }

  public void setReadTimeout(int readTimeoutMs) throws IOException {
    socket.setSoTimeout(readTimeoutMs);
  }

  /** The body of the previous response must have been read completely. */
  public Response post(String path, Map<String, String> headers, byte[] body) throws IOException {
    // A list of masters may be stale, and an agent machine may have taken over one of the addresses.
    if (isAgentMachine && headers.getOrDefault("Authorization", "").startsWith("Basic "))
      throw new IOException(address + " is an agent machine, so the password was not sent");
    return request("POST", path, headers, body);
  }

  Response get(String path) throws IOException {
    return request("GET", path, Collections.emptyMap(), new byte[0]);
  }

  private Response request(String method, String path, Map<String, String> headers, byte[] body) throws IOException {
    StringBuilder head = new StringBuilder(method + " " + path + " HTTP/1.1\r\nHost: " + address + "\r\n");
    headers.forEach((name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
    head.append("Content-Length: ").append(body.length).append("\r\n\r\n");
    byte[] start = head.toString().getBytes(StandardCharsets.ISO_8859_1);
    byte[] request = new byte[start.length + body.length];
    System.arraycopy(start, 0, request, 0, start.length);
    System.arraycopy(body, 0, request, start.length, body.length);
    out.write(request);
    return readResponse();
  }

  @Override
  public void close() {
    isClosed = true;
    try {
      socket.close();
    } catch (IOException e) {
      // The socket is unusable either way.
    }
  }

  private Response readResponse() throws IOException {
    String status = readLine();
    if (!status.matches("HTTP/1\\.\\d \\d{3}( .*)?")) throw new IOException(address + " does not speak HTTP");
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    int lines = 0;
    for (String line = readLine(); !line.isEmpty(); line = readLine()) {
      int colon = line.indexOf(':');
      if (colon > 0) headers.put(line.substring(0, colon).trim(), line.substring(colon + 1).trim());
      if (++lines > MAX_HEADERS) throw new IOException(address + " sent too many headers");
    }
    return new Response(Integer.parseInt(status.substring(9, 12)), headers, new Body(headers));
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) throw new EOFException(address + " closed the connection");
      if (line.length() == MAX_LINE_BYTES) throw new IOException(address + " sent a line that is too long");
      if (next != '\r') line.append((char) next);
    }
    return line.toString();
  }

  /** An HTTP response. */
  public static final class Response {
    private static final int KEPT_BYTES = 4_096;
    private static final int MAX_BYTES = 1_000_000; // Error responses are short.

    public final int status;
    public final Map<String, String> headers;
    public final InputStream body;

    private Response(int status, Map<String, String> headers, InputStream body) {
      this.status = status;
      this.headers = headers;
      this.body = body;
    }

    /** Whether the server accepts no further requests on this connection. */
    public boolean isLast() {
      boolean hasEnd = headers.containsKey("Content-Length") || headers.containsKey("Transfer-Encoding");
      return !hasEnd || "close".equalsIgnoreCase(headers.get("Connection"));
    }

    /**
     * Reads the whole body, so that the next response can be read.
     * @return the start of the body, or the status if the body is empty
     */
    public String text() throws IOException {
      byte[] kept = new byte[KEPT_BYTES];
      int length = 0;
      for (int next = body.read(); next >= 0; next = body.read(), length++) {
        if (length < KEPT_BYTES) kept[length] = (byte) next;
        if (length > MAX_BYTES) throw new IOException("the response body is too large");
      }
      String text = new String(kept, 0, Math.min(length, KEPT_BYTES), StandardCharsets.UTF_8).trim();
      return text.isEmpty() ? "HTTP " + status : text;
    }
  }

  /** A response body, delimited by chunks, by Content-Length or by the end of the connection. */
  private final class Body extends InputStream {
    private final boolean isChunked;
    private long left; // The bytes left in the chunk, or in the whole body.
    private boolean isFirstChunk = true;
    private boolean isOver;

    Body(Map<String, String> headers) throws IOException {
      isChunked = "chunked".equalsIgnoreCase(headers.get("Transfer-Encoding"));
      String length = headers.get("Content-Length");
      if (isChunked) return;
      left = length == null ? Long.MAX_VALUE : parseLength(length, 10);
      isOver = left == 0;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (left == 0 && isChunked && !isOver) nextChunk();
      if (isOver) return -1;
      int count = in.read(into, offset, (int) Math.min(length, left));
      if (count < 0 && left < Long.MAX_VALUE / 2) throw new EOFException(address + " closed the connection");
      left -= Math.max(count, 0);
      isOver = count < 0 || (left == 0 && !isChunked);
      return count;
    }

    private void nextChunk() throws IOException {
      if (!isFirstChunk) readLine(); // Skip the line break after the previous chunk.
      isFirstChunk = false;
      left = parseLength(readLine().replaceAll("\\s*;.*", ""), 16);
      if (left > 0) return;
      isOver = true;
      readLine(); // Mesos sends no trailers after the last chunk.
    }

    private long parseLength(String text, int radix) throws IOException {
      try {
        long length = Long.parseLong(text.trim(), radix);
        if (length >= 0) return length;
      } catch (NumberFormatException e) {
        // Handled like a negative length.
      }
      throw new IOException(address + " sent the invalid body length \"" + text + "\"");
    }
  }
}
