package mesolite.driver;

import java.io.IOException;

/** The callbacks of a subscription. The subscription's listener thread calls them one at a time. */
public interface Subscriber {
  /** @throws IOException if no server is currently available */
  Address findServer() throws IOException;

  /** Returns the SUBSCRIBE call for the current state. */
  byte[] subscribeCall();

  /** @param event the raw event. The first event of a stream is SUBSCRIBED or ERROR. */
  void received(byte[] event) throws IOException;

  /**
   * Called when the stream breaks or cannot be opened. The subscription retries unless this method closes it.
   *
   * @param wasSubscribed whether a stream had been open
   */
  void disconnected(String reason, boolean wasSubscribed);

  /** Called when the server rejects the subscriber. The subscription does not retry. */
  void refused(String reason);
}
