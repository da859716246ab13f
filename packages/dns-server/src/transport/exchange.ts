export type Transport = "udp" | "tcp";

/**
 * Handles one DNS message. It never throws or rejects. A result of `undefined` means that the message gets no response.
 * @param client the IP address of the sender
 */
export type Exchange = (
  message: Buffer,
  client: string,
  transport: Transport,
) => Buffer | undefined | Promise<Buffer | undefined>;
