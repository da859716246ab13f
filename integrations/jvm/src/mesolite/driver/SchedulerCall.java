package mesolite.driver;

/** The scheduler calls, each with its type number in Mesos's scheduler.proto and the field number of its payload. */
public enum SchedulerCall {
  SUBSCRIBE(1, 3),
  TEARDOWN(2, 0),
  ACCEPT(3, 4),
  DECLINE(4, 5),
  REVIVE(5, 15),
  KILL(6, 6),
  ACKNOWLEDGE(8, 8),
  RECONCILE(9, 9),
  MESSAGE(10, 10),
  REQUEST(11, 11),
  SUPPRESS(12, 16),
  UPDATE_FRAMEWORK(17, 19);

  private final int type;
  private final int field;

  SchedulerCall(int type, int field) {
    this.type = type;
    this.field = field;
  }

  /**
   * @param frameworkId null before the first SUBSCRIBE
   * @param contents null for a call without a payload
   */
  public byte[] toBytes(String frameworkId, MessageWriter contents) {
    MessageWriter call = new MessageWriter();
    if (frameworkId != null) call.message(1, new MessageWriter().text(1, frameworkId));
    call.number(2, type);
    if (contents != null) call.message(field, contents);
    return call.toBytes();
  }
}
