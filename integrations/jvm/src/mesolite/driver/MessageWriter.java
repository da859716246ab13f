package mesolite.driver;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Writes a protobuf message field by field. The driver references no protobuf library class, because their packages differ
 * between Mesos jars. Messages of the jar's own classes are passed in as bytes.
 */
public final class MessageWriter {
  private static final int VARINT = 0;
  private static final int FIXED_64 = 1;
  private static final int LENGTH_DELIMITED = 2;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  /** Starts with a copy of a message. A field that is written again overrides the copied value. */
  public static MessageWriter copyOf(byte[] message) {
    MessageWriter writer = new MessageWriter();
    writer.out.write(message, 0, message.length);
    return writer;
  }

  /** Writes a non-negative integer, an enum number, or a bool as 0 or 1. */
  public MessageWriter number(int field, long value) {
    tag(field, VARINT);
    varint(value);
    return this;
  }

  public MessageWriter real(int field, double value) {
    tag(field, FIXED_64);
    long bits = Double.doubleToLongBits(value);
    for (int shift = 0; shift < 64; shift += 8) out.write((int) (bits >>> shift));
    return this;
  }

  public MessageWriter text(int field, String value) {
    return bytes(field, value.getBytes(StandardCharsets.UTF_8));
  }

  public MessageWriter texts(int field, Iterable<String> values) {
    for (String value : values) text(field, value);
    return this;
  }

  /** Writes a nested message or a bytes field. */
  public MessageWriter bytes(int field, byte[] value) {
    tag(field, LENGTH_DELIMITED);
    varint(value.length);
    out.write(value, 0, value.length);
    return this;
  }

  public MessageWriter message(int field, MessageWriter value) {
    return bytes(field, value.toBytes());
  }

  public byte[] toBytes() {
    return out.toByteArray();
  }

  private void tag(int field, int wireType) {
    varint((long) field << 3 | wireType);
  }

  private void varint(long value) {
    for (; (value & ~0x7FL) != 0; value >>>= 7) out.write((int) (value & 0x7F | 0x80));
    out.write((int) value);
  }
}
