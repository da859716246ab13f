package mesolite.driver;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the fields of a protobuf message by number. An absent field returns protobuf's default: "", 0 or no bytes. */
public final class MessageReader {
  private static final byte[] NOTHING = {};

  private final Map<Integer, Long> numbers = new HashMap<>();
  private final Map<Integer, List<byte[]>> pieces = new HashMap<>();

  /** @throws IllegalArgumentException if the bytes are not a valid protobuf message */
  public MessageReader(byte[] message) {
    ByteBuffer in = ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN);
    try {
      while (in.hasRemaining()) readField(in);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("truncated protobuf message", e);
    }
  }

  public boolean has(int field) {
    return numbers.containsKey(field) || pieces.containsKey(field);
  }

  public long number(int field) {
    return numbers.getOrDefault(field, 0L);
  }

  public double real(int field) {
    return Double.longBitsToDouble(number(field));
  }

  public byte[] bytes(int field) {
    List<byte[]> all = all(field);
    return all.isEmpty() ? NOTHING : all.get(all.size() - 1);
  }

  public String text(int field) {
    return new String(bytes(field), StandardCharsets.UTF_8);
  }

  /** @return the nested message, or an empty one if the field is absent */
  public MessageReader message(int field) {
    return new MessageReader(bytes(field));
  }

  public List<String> texts(int field) {
    List<String> texts = new ArrayList<>();
    for (byte[] piece : all(field)) texts.add(new String(piece, StandardCharsets.UTF_8));
    return texts;
  }

  /** Returns every value of a repeated field. */
  public List<byte[]> all(int field) {
    return pieces.getOrDefault(field, Collections.emptyList());
  }

  private void readField(ByteBuffer in) {
    long tag = varint(in);
    int field = (int) (tag >>> 3);
    switch ((int) tag & 7) {
      case 0:
        numbers.put(field, varint(in));
        break;
      case 1:
        numbers.put(field, in.getLong());
        break;
      case 2:
        pieces.computeIfAbsent(field, key -> new ArrayList<>()).add(piece(in));
        break;
      case 5:
        numbers.put(field, (long) in.getInt());
        break;
      default:
        throw new IllegalArgumentException("not a protobuf message: field " + field + " has the wire type " + (tag & 7));
    }
  }

  private static byte[] piece(ByteBuffer in) {
    long length = varint(in);
    if (length < 0 || length > in.remaining()) throw new BufferUnderflowException();
    byte[] piece = new byte[(int) length];
    in.get(piece);
    return piece;
  }

  private static long varint(ByteBuffer in) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get();
      value |= (long) (next & 0x7F) << shift;
      if (next >= 0) return value;
    }
  }
}
