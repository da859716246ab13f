package mesolite.driver;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A session with one ZooKeeper server. It lasts for only a few requests, so it needs no pings. */
public final class ZooKeeperSession implements Closeable {
  private static final int TIMEOUT_MS = 10_000;
  private static final int MAX_RESPONSE_BYTES = 4 * 1024 * 1024; // ZooKeeper's own limit is 1 MiB.
  private static final int CREATE = 1;
  private static final int DELETE = 2;
  private static final int GET_DATA = 4;
  private static final int SET_DATA = 5;
  private static final int GET_CHILDREN = 8;
  private static final int CLOSE = -11;
  private static final int AUTHENTICATE = 100;
  private static final int SASL = 102;
  private static final int XID_OF_AUTHENTICATION = -4;
  private static final int READ = 1;
  private static final int ALL = 31;

  /** An error code returned by the server. */
  public static final class RejectedException extends IOException {
    public static final int NO_NODE = -101;
    public static final int BAD_VERSION = -103;
    public static final int NODE_EXISTS = -110;
    static final int AUTHENTICATION_FAILED = -115;
    private static final long serialVersionUID = 1;

    public final int code;

    RejectedException(int code, String message) {
      super(message);
      this.code = code;
    }
  }

  /** The data and version of a node. */
  public static final class Node {
    public final byte[] data;
    public final int version;

    Node(byte[] data, int version) {
      this.data = data;
      this.version = version;
    }
  }

  private final Address server;
  private final boolean isAuthenticated;
  private Socket socket = new Socket();
  private int xid;

  /** @param credentials `user:password`, or null */
  ZooKeeperSession(Address server, byte[] credentials, ZooKeeperSecurity security) throws IOException {
    this.server = server;
    isAuthenticated = credentials != null || security.logsIn();
    try {
      socket.connect(new InetSocketAddress(server.host, server.port), TIMEOUT_MS / 2);
      socket.setSoTimeout(TIMEOUT_MS / 2);
      socket = security.over(socket, server);
      begin();
      if (security.logsIn()) security.logIn(this::logIn);
      if (credentials != null) authenticate(credentials);
    } catch (IOException e) {
      socket.close();
      throw e instanceof RejectedException ? e : new IOException("ZooKeeper at " + server + ": " + e.getMessage(), e);
    }
  }

  public List<String> children(String path) throws IOException {
    DataInputStream response = execute(GET_CHILDREN, path, out -> out.writeBoolean(false)); // No watch.
    List<String> names = new ArrayList<>();
    for (int left = response.readInt(); left > 0; left--) names.add(new String(readBytes(response), StandardCharsets.UTF_8));
    return names;
  }

  public Node read(String path) throws IOException {
    DataInputStream response = execute(GET_DATA, path, out -> out.writeBoolean(false)); // No watch.
    byte[] data = readBytes(response);
    for (int i = 0; i < 4; i++) response.readLong(); // Skip czxid, mzxid, ctime and mtime.
    return new Node(data, response.readInt());
  }

  /**
   * Creates a persistent node. If the session has credentials, only its creator can change the node. As in libmesos, all can read
   * it, except below a path from `mesolite framework config`.
   */
  public void create(String path, byte[] data) throws IOException {
    boolean addsReaders = isAuthenticated && !path.matches(".*/frameworks/[^/]+-[0-9a-f]{32}/.*");
    execute(CREATE, path, out -> {
      writeBytes(out, data);
      out.writeInt(addsReaders ? 2 : 1);
      if (addsReaders) writePermission(out, READ, "world", "anyone");
      if (isAuthenticated) writePermission(out, ALL, "auth", "");
      else writePermission(out, ALL, "world", "anyone");
      out.writeInt(0); // No flags.
    });
  }

  /** @param version the expected version of the node */
  public void write(String path, byte[] data, int version) throws IOException {
    execute(SET_DATA, path, out -> {
      writeBytes(out, data);
      out.writeInt(version);
    });
  }

  /** @param version the expected version of the node */
  public void delete(String path, int version) throws IOException {
    execute(DELETE, path, out -> out.writeInt(version));
  }

  /** Also closes the session, which the server would otherwise keep until it times out. */
  @Override
  public void close() {
    try {
      try {
        send(out -> {
          out.writeInt(++xid);
          out.writeInt(CLOSE);
        });
        receive();
      } finally {
        socket.close();
      }
    } catch (IOException e) {
      // All requests have already completed.
    }
  }

  private void begin() throws IOException {
    send(out -> {
      out.writeInt(0); // The protocol version.
      out.writeLong(0); // The last transaction that this client has seen.
      out.writeInt(TIMEOUT_MS);
      out.writeLong(0); // Session ID 0 requests a new session.
      writeBytes(out, new byte[16]); // A new session has no password yet.
    });
    receive();
  }

  /** Performs one SASL step. The login precedes all requests, so xid 0 is unused. */
  private byte[] logIn(byte[] token) throws IOException {
    send(out -> {
      out.writeInt(0);
      out.writeInt(SASL);
      writeBytes(out, token);
    });
    DataInputStream response = receive();
    readHeader(response, "the SASL login");
    return readBytes(response);
  }

  private void authenticate(byte[] credentials) throws IOException {
    send(out -> {
      out.writeInt(XID_OF_AUTHENTICATION);
      out.writeInt(AUTHENTICATE);
      out.writeInt(0);
      writeBytes(out, "digest".getBytes(StandardCharsets.UTF_8));
      writeBytes(out, credentials);
    });
    readHeader(receive(), "the credentials");
  }

  private DataInputStream execute(int type, String path, Body rest) throws IOException {
    send(out -> {
      out.writeInt(++xid);
      out.writeInt(type);
      writeBytes(out, path.getBytes(StandardCharsets.UTF_8));
      rest.write(out);
    });
    DataInputStream response = receive();
    readHeader(response, path);
    return response;
  }

  private void readHeader(DataInputStream response, String what) throws IOException {
    response.readInt(); // The xid. Only one request is in flight at a time.
    response.readLong(); // The zxid.
    int code = response.readInt();
    if (code == RejectedException.NO_NODE) throw new RejectedException(code, "ZooKeeper at " + server + " has no " + what);
    if (code == RejectedException.AUTHENTICATION_FAILED)
      throw new RejectedException(code, "ZooKeeper at " + server + " rejected " + what + ": wrong user or password");
    if (code != 0) throw new RejectedException(code, "ZooKeeper at " + server + " rejected " + what + " (error " + code + ")");
  }

  private interface Body {
    void write(DataOutputStream out) throws IOException;
  }

  private void send(Body body) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeInt(0);
    body.write(out);
    byte[] packet = bytes.toByteArray();
    ByteBuffer.wrap(packet).putInt(0, packet.length - 4);
    socket.getOutputStream().write(packet);
  }

  private DataInputStream receive() throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    int length = in.readInt();
    if (length < 0 || length > MAX_RESPONSE_BYTES) throw new IOException(server + " does not speak ZooKeeper's protocol");
    byte[] packet = new byte[length];
    in.readFully(packet);
    return new DataInputStream(new ByteArrayInputStream(packet));
  }

  private static void writePermission(DataOutputStream out, int permissions, String scheme, String id) throws IOException {
    out.writeInt(permissions);
    writeBytes(out, scheme.getBytes(StandardCharsets.UTF_8));
    writeBytes(out, id.getBytes(StandardCharsets.UTF_8));
  }

  private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  private static byte[] readBytes(DataInputStream in) throws IOException {
    byte[] bytes = new byte[Math.max(0, Math.min(in.readInt(), in.available()))];
    in.readFully(bytes);
    return bytes;
  }
}
