package org.apache.mesos.scheduler;

/** A compile-time stub. See org.apache.mesos.Protos. */
public final class Protos {
  public static class OfferConstraints {
    public native byte[] toByteArray();
  }
}
