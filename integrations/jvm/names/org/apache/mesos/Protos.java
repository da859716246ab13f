package org.apache.mesos;

import java.io.IOException;

/**
 * Compile-time stubs for the parts of the Mesos jar that the driver uses. Nothing in this directory goes into the driver's jar.
 * The driver therefore builds without a Mesos jar and runs with any of them, whether or not its protobuf library is shaded.
 */
public final class Protos {
  public enum Status {
    DRIVER_NOT_STARTED,
    DRIVER_RUNNING,
    DRIVER_ABORTED,
    DRIVER_STOPPED
  }

  public static class Credential {
    public native byte[] toByteArray();
  }

  public static class ExecutorID {
    public static native ExecutorID parseFrom(byte[] bytes) throws IOException;

    public native byte[] toByteArray();
  }

  public static class ExecutorInfo {
    public static native ExecutorInfo parseFrom(byte[] bytes) throws IOException;
  }

  public static class Filters {
    public native byte[] toByteArray();
  }

  public static class FrameworkID {
    public static native FrameworkID parseFrom(byte[] bytes) throws IOException;
  }

  public static class FrameworkInfo {
    public static native FrameworkInfo parseFrom(byte[] bytes) throws IOException;

    public native byte[] toByteArray();
  }

  public static class MasterInfo {
    public static native MasterInfo parseFrom(byte[] bytes) throws IOException;
  }

  public static class Offer {
    public static native Offer parseFrom(byte[] bytes) throws IOException;

    public static class Operation {
      public native byte[] toByteArray();
    }
  }

  public static class OfferID {
    public static native OfferID parseFrom(byte[] bytes) throws IOException;

    public native byte[] toByteArray();
  }

  public static class Request {
    public native byte[] toByteArray();
  }

  public static class SlaveID {
    public static native SlaveID parseFrom(byte[] bytes) throws IOException;

    public native byte[] toByteArray();
  }

  public static class SlaveInfo {
    public static native SlaveInfo parseFrom(byte[] bytes) throws IOException;
  }

  public static class TaskID {
    public static native TaskID parseFrom(byte[] bytes) throws IOException;

    public native byte[] toByteArray();
  }

  public static class TaskInfo {
    public static native TaskInfo parseFrom(byte[] bytes) throws IOException;

    public native byte[] toByteArray();
  }

  public static class TaskStatus {
    public static native TaskStatus parseFrom(byte[] bytes) throws IOException;

    public native byte[] toByteArray();
  }
}
