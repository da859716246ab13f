package org.apache.mesos.state;

/** A snapshot of a value when it was fetched or stored. Changes take effect only when the variable is stored. */
public class Variable {
  final String name;
  /** The UUID of the stored value that this variable derives from. A store succeeds only while that value is current. */
  final byte[] uuid;
  private final byte[] value;

  Variable(String name, byte[] uuid, byte[] value) {
    this.name = name;
    this.uuid = uuid;
    this.value = value;
  }

  public byte[] value() {
    return value.clone();
  }

  public Variable mutate(byte[] value) {
    return new Variable(name, uuid, value.clone());
  }
}
