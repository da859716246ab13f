package mesolite.driver;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses JSON into maps, lists, strings, doubles and booleans. The driver shares a framework's class path, so it has no libraries. */
final class Json {
  private static final int MAX_DEPTH = 20;

  private final String text;
  private int at;

  private Json(String text) {
    this.text = text;
  }

  /** @return null if the text is not a JSON object. There is no message, because it could quote a password. */
  static Map<?, ?> parseObject(String text) {
    try {
      Json json = new Json(text.trim());
      Object value = json.value(0);
      return json.at == json.text.length() && value instanceof Map ? (Map<?, ?>) value : null;
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return null;
    }
  }

  private Object value(int depth) {
    require(depth < MAX_DEPTH);
    if (skip("\"")) return string();
    if (skip("{")) {
      Map<Object, Object> members = new LinkedHashMap<>();
      while (!skip("}")) {
        require((members.isEmpty() || skip(",")) && skip("\""));
        String name = string();
        require(skip(":"));
        members.put(name, value(depth + 1));
      }
      return members;
    }
    if (skip("[")) {
      List<Object> items = new ArrayList<>();
      while (!skip("]")) {
        require(items.isEmpty() || skip(","));
        items.add(value(depth + 1));
      }
      return items;
    }
    if (skip("true")) return true;
    if (skip("false")) return false;
    if (skip("null")) return null;
    int start = at;
    while ("+-.0123456789eE".indexOf(text.charAt(at)) >= 0) at++;
    return Double.valueOf(text.substring(start, at));
  }

  private String string() {
    StringBuilder result = new StringBuilder();
    for (char next = text.charAt(at++); next != '"'; next = text.charAt(at++)) result.append(next == '\\' ? escaped() : next);
    return result.toString();
  }

  private char escaped() {
    char letter = text.charAt(at++);
    if (letter != 'u') return "\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(letter));
    at += 4;
    return (char) Integer.parseInt(text.substring(at - 4, at), 16);
  }

  private boolean skip(String token) {
    while (Character.isWhitespace(text.charAt(at))) at++;
    if (!text.startsWith(token, at)) return false;
    at += token.length();
    return true;
  }

  private static void require(boolean isValid) {
    if (!isValid) throw new IllegalArgumentException();
  }
}
