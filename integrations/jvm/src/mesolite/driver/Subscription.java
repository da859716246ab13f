package mesolite.driver;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import mesolite.driver.HttpConnection.Response;

/**
 * A subscription to the v1 API of a master or an agent. It receives events on one connection and sends calls in order on another,
 * and resubscribes when the stream breaks. A failed call that cannot be repaired also closes the stream, so that the caller
 * learns that something may be missing.
 */
public final class Subscription {
  /** The outcome of a call. */
  public enum Outcome {
    ACCEPTED,
    /** The server rejected the call. */
    REFUSED,
    /** The call was not sent because there was no stream. */
    NOT_SENT,
    /** The call may or may not have arrived. */
    UNKNOWN
  }

  public interface Reply {
    /** @param reason an error message, or null if the call was accepted */
    void completed(Outcome outcome, String reason);
  }

  private static final int RESPONSE_TIMEOUT_MS = 15_000;
  /** Servers close idle connections, possibly just as the next call is sent. Node does so after 5 s. */
  private static final long MAX_IDLE_NANOS = 2_000_000_000L;
  private static final int MAX_REPAIRS = 5;
  private static final int MAX_REDIRECTS = 5;
  private static final int INITIAL_BACKOFF_MS = 100;
  private static final int MAX_EVENT_BYTES = 512 * 1024 * 1024; // The offers of 10,000 agents take about 20 MB.
  private static final int LAST_CALLS_MS = 5_000;

  private final Subscriber subscriber;
  private final String path;
  private final Map<String, String> headers = new LinkedHashMap<>();
  private final int maxBackoffMs;
  private final Worker calls;
  private final Thread listener;

  private volatile boolean isClosed;
  private volatile boolean isFinishing;
  private volatile HttpConnection events; // Set already while it is being opened.
  private volatile Stream stream; // Null while not subscribed.
  private Address contacted; // The server that the listener contacted last.

  // The worker thread owns the connection for calls. The listener closes it together with the stream, even if a write is blocked
  // on it.
  private volatile HttpConnection outgoing;
  private Stream outgoingOf;
  private long idleSince;

  /** The result of one successful SUBSCRIBE. */
  private static final class Stream {
    final Address server;
    final HttpConnection connection;
    final Response response;

    Stream(Address server, HttpConnection connection, Response response) {
      this.server = server;
      this.connection = connection;
      this.response = response;
    }
  }

  /**
   * @param name the prefix of the thread names
   * @param authorization the Authorization header, or null
   * @param maxBackoffMs the maximum backoff between attempts to subscribe
   */
  public Subscription(String name, Subscriber subscriber, String path, String authorization, int maxBackoffMs) {
    this.subscriber = subscriber;
    this.path = path;
    this.maxBackoffMs = maxBackoffMs;
    headers.put("Content-Type", "application/x-protobuf");
    if (authorization != null) headers.put("Authorization", authorization);
    calls = new Worker(name + "-calls");
    listener = Worker.daemon(name + "-events", this::listen);
  }

  public void start() {
    listener.start();
  }

  /** Queues a call behind the earlier ones. The reply callback runs on the sender thread. */
  public void call(byte[] call, Reply reply) {
    call(call, null, reply);
  }

  /**
   * @param repair the call to send if the outcome of `call` is unknown, or null. It keeps the stream open, whose end removes a
   *     framework without a failover timeout.
   */
  public void call(byte[] call, byte[] repair, Reply reply) {
    calls.add(call.length, () -> send(call, repair, reply));
  }

  /** Returns the server of the current stream, or null if there is no stream. */
  public Address server() {
    Stream now = stream;
    return now == null ? null : now.server;
  }

  /** Waits until a stream is open, the subscription is closed or the timeout expires. */
  public void awaitStream(long timeoutMs) {
    long deadline = System.nanoTime() + timeoutMs * 1_000_000;
    while (stream == null && !isClosed && System.nanoTime() < deadline) LockSupport.parkNanos(10_000_000);
  }

  /** Sets the read timeout after which the stream counts as broken. 0 disables it. */
  public void setReadTimeout(int readTimeoutMs) throws IOException {
    events.setReadTimeout(readTimeoutMs);
  }

  /** Closes the stream so that the listener opens a new one. Later calls use the new stream. */
  public void renew() {
    close(events);
    stream = null;
  }

  /** Breaks the stream if it is still the one for which `server()` returned this object. */
  public void leave(Address server) {
    Stream now = stream;
    if (now != null && now.server == server) close(now.connection);
  }

  /** Closes the stream immediately and permanently. */
  public void hangUp() {
    isClosed = true;
    listener.interrupt();
    close(events);
  }

  /** Waits until the queued calls have been sent, then closes the subscription. */
  public void finish() {
    isFinishing = true;
    calls.end(LAST_CALLS_MS);
    hangUp();
    close(outgoing);
  }

  // --- Listener thread ---

  private void listen() {
    for (int failures = 0; !isClosed; failures++) {
      String reason;
      try {
        stream = null;
        follow(subscribe());
        return;
      } catch (RejectedException e) {
        if (!isClosed) subscriber.refused(e.getMessage());
        return;
      } catch (IOException | RuntimeException e) {
        reason = reasonOf(e);
      }
      boolean wasSubscribed = stream != null;
      stream = null;
      close(events);
      if (isFinishing) return; // The server may close the stream before it has responded to the last call.
      close(outgoing);
      if (isClosed) return;
      if (wasSubscribed) failures = 0;
      subscriber.disconnected(reason, wasSubscribed);
      pause(Math.min((long) INITIAL_BACKOFF_MS << Math.min(failures, 20), maxBackoffMs));
    }
  }

  /** Adds the server's address, which the JDK's messages omit. */
  private String reasonOf(Exception e) {
    String server = String.valueOf(contacted);
    String message = e instanceof UnknownHostException ? "unknown host" : String.valueOf(e.getMessage());
    return contacted == null || message.contains(server) ? message : server + ": " + message;
  }

  private Stream subscribe() throws IOException {
    contacted = null;
    Address server = subscriber.findServer();
    for (int redirects = 0; ; redirects++) {
      contacted = server;
      HttpConnection connection = new HttpConnection(server);
      events = connection;
      if (isClosed) connection.close(); // hangUp ran before this connection was created.
      connection.open(RESPONSE_TIMEOUT_MS);
      Map<String, String> subscribeHeaders = new LinkedHashMap<>(headers);
      subscribeHeaders.put("Accept", "application/x-protobuf");
      Response response = connection.post(path, subscribeHeaders, subscriber.subscribeCall());
      if (response.status == 200) return new Stream(server, connection, response);
      if (response.status != 307 || redirects == MAX_REDIRECTS) throw refusal(server, response);
      connection.close();
      server = server.redirectedTo(response.headers.getOrDefault("Location", ""));
    }
  }

  private static final class RejectedException extends IOException {
    private static final long serialVersionUID = 1;

    RejectedException(String message) {
      super(message);
    }
  }

  /** A server that has just started may not serve the path yet (404) or not be ready (503), so these errors are retried. */
  private static IOException refusal(Address server, Response response) throws IOException {
    String message = server + " rejected the subscription: " + response.status + " " + response.text();
    if (response.status == 401 && server.tls != null) message += ". Check the framework's credential, or run \"mesolite login\" again";
    boolean isTransient = response.status == 404 || (response.status >= 500 && response.status != 501);
    return isTransient ? new IOException(message) : new RejectedException(message);
  }

  private void follow(Stream opened) throws IOException {
    byte[] first = readRecord(opened);
    stream = opened; // The server accepts calls only from this point on.
    subscriber.received(first);
    while (!isClosed) subscriber.received(readRecord(opened));
  }

  /** A record consists of its length in decimal digits, a line feed and that many bytes. */
  private static byte[] readRecord(Stream from) throws IOException {
    InputStream in = from.response.body;
    long length = 0;
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) throw new EOFException(from.server + " closed the stream");
      length = length * 10 + next - '0';
      if (next < '0' || next > '9' || length > MAX_EVENT_BYTES) throw new IOException(from.server + " sent an invalid event stream");
    }
    byte[] record = new byte[(int) length];
    for (int at = 0, count; at < record.length; at += count) {
      count = in.read(record, at, record.length - at);
      if (count < 0) throw new EOFException(from.server + " closed the stream in the middle of an event");
    }
    return record;
  }

  /** Sleeps for 50 to 100 % of the time. The jitter keeps clients from all reconnecting together. */
  private static void pause(long maxMs) {
    try {
      Thread.sleep(maxMs / 2 + ThreadLocalRandom.current().nextLong(maxMs / 2 + 1));
    } catch (InterruptedException e) {
      // The subscription was closed.
    }
  }

  // --- Sender thread ---

  private void send(byte[] call, byte[] repair, Reply reply) {
    Stream now = stream;
    if (now == null) {
      reply.completed(Outcome.NOT_SENT, "not connected");
      return;
    }
    String failure = null;
    for (int repairs = 0; ; repairs++) {
      byte[] sent = repairs == 0 ? call : repair;
      boolean isStreamLost = false;
      try {
        Response response = connectionFor(now).post(path, headersOf(now), sent);
        String text = response.text();
        isStreamLost = response.status == 403;
        if (response.status >= 500 || isStreamLost) throw new IOException(now.server + " responded with " + response.status + " " + text);
        idleSince = response.isLast() ? System.nanoTime() - MAX_IDLE_NANOS : System.nanoTime();
        if (sent != call) reply.completed(Outcome.UNKNOWN, failure);
        else if (response.status < 300) reply.completed(Outcome.ACCEPTED, null);
        else reply.completed(Outcome.REFUSED, now.server + " rejected a call: " + response.status + " " + text);
        return;
      } catch (IOException e) {
        failure = e.getMessage();
      }
      close(outgoing);
      outgoing = null;
      if (repair == null || isStreamLost || repairs == MAX_REPAIRS) break;
      pause((long) INITIAL_BACKOFF_MS << repairs);
      if (stream != now || isClosed) break;
    }
    close(now.connection); // The listener detects this, notifies the subscriber and resubscribes.
    reply.completed(Outcome.UNKNOWN, failure);
  }

  private Map<String, String> headersOf(Stream now) {
    Map<String, String> callHeaders = new LinkedHashMap<>(headers);
    String id = now.response.headers.get("Mesos-Stream-Id"); // Agents do not send this header.
    if (id != null) callHeaders.put("Mesos-Stream-Id", id);
    return callHeaders;
  }

  private HttpConnection connectionFor(Stream now) throws IOException {
    if (outgoing != null && outgoingOf == now && System.nanoTime() - idleSince < MAX_IDLE_NANOS) return outgoing;
    close(outgoing);
    outgoing = new HttpConnection(now.server);
    outgoingOf = now;
    outgoing.open(RESPONSE_TIMEOUT_MS);
    return outgoing;
  }

  private static void close(HttpConnection connection) {
    if (connection != null) connection.close();
  }
}
