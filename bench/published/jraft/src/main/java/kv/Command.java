package kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;

/** A change to the map. Its fields hold no line breaks, except for the value. */
record Command(Kind kind, String key, String expected, String value) {
  enum Kind {
    PUT,
    CAS,
    DELETE
  }

  static Command parse(String text) {
    String[] fields = text.split("\n", 4);
    if (fields.length != 4) {
      throw new IllegalArgumentException("A command needs four fields.");
    }
    return new Command(Kind.valueOf(fields[0]), fields[1], fields[2], fields[3]);
  }

  static Command decode(ByteBuffer data) {
    return parse(UTF_8.decode(data.duplicate()).toString());
  }

  ByteBuffer encode() {
    String text = String.join("\n", kind.name(), key, expected, value);
    return ByteBuffer.wrap(text.getBytes(UTF_8));
  }
}
