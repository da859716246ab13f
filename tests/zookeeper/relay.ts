import { type AddressInfo, connect, createServer, type Socket } from "node:net";

/** A TCP proxy to one server that can simulate a partition: connections stay open, but no data passes. */
export interface Relay {
  readonly port: number;
  cut(): void;
  /** Blocks only the server's responses. The client's requests still arrive. */
  mute(): void;
  heal(): void;
  close(): Promise<void>;
}

export async function startRelay(toPort: number): Promise<Relay> {
  const sockets = new Set<Socket>();
  const fars = new Set<Socket>();
  let isCut = false;
  const server = createServer((near) => {
    const far = connect(toPort, "127.0.0.1");
    fars.add(far);
    far.on("close", () => fars.delete(far));
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(from);
      from.on("data", (chunk) => to.write(chunk));
      from.on("error", () => {});
      from.on("close", () => {
        sockets.delete(from);
        if (!isCut) to.destroy();
      });
      if (isCut) from.pause();
    }
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    port: (server.address() as AddressInfo).port,
    cut: () => {
      isCut = true;
      for (const socket of sockets) socket.pause();
    },
    mute: () => {
      for (const socket of fars) socket.pause();
    },
    heal: () => {
      isCut = false;
      for (const socket of sockets) socket.destroy(); // Data in flight during the partition is lost.
    },
    close: async () => {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
