import type { Socket } from "node:net";

/**
 * Coalesces all writes to a socket within one tick into a single write. Each write costs a system call and wakes the peer, which
 * takes longer than transferring a hundred bytes.
 */
export function joinWrites(socket: Socket): Socket {
  const write = socket.write;
  const send = (): void => {
    isHeld = false;
    socket.uncork();
  };
  let isHeld = false;
  socket.write = (...args: unknown[]): boolean => {
    if (!isHeld) {
      isHeld = true;
      socket.cork();
      process.nextTick(send);
    }
    return Reflect.apply(write, socket, args) as boolean;
  };
  return socket;
}
