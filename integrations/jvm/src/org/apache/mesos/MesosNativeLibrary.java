package org.apache.mesos;

/** Frameworks load libmesos before they create a driver. This driver does not need it, so loading is a no-op. */
public class MesosNativeLibrary {
  /** The Mesos version whose driver this one replaces. */
  public static final String VERSION = "1.11.0";

  public static void load() {}

  public static void load(String path) {}

  public static Version version() {
    return new Version(1, 11, 0);
  }

  public static class Version implements Comparable<Version> {
    public final long major;
    public final long minor;
    public final long patch;

    public Version(long major) {
      this(major, 0, 0);
    }

    public Version(long major, long minor) {
      this(major, minor, 0);
    }

    public Version(long major, long minor, long patch) {
      if (major < 0 || minor < 0 || patch < 0)
        throw new IllegalArgumentException("version numbers must not be negative: " + major + "." + minor + "." + patch);
      this.major = major;
      this.minor = minor;
      this.patch = patch;
    }

    public boolean equals(Version other) {
      return other != null && compareTo(other) == 0;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Version && compareTo((Version) other) == 0;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(major * 1_000_003 + minor * 1_009 + patch);
    }

    @Override
    public int compareTo(Version other) {
      if (major != other.major) return Long.compare(major, other.major);
      return minor != other.minor ? Long.compare(minor, other.minor) : Long.compare(patch, other.patch);
    }

    public boolean before(Version other) {
      return compareTo(other) < 0;
    }

    public boolean after(Version other) {
      return compareTo(other) > 0;
    }

    @Override
    public String toString() {
      return major + "." + minor + "." + patch;
    }
  }
}
