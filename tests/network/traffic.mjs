// The traffic generator for a link under test. `traffic.mjs serve ADDRESS` discards everything it receives on port 9000 and sends
// as fast as it can on port 9001. `traffic.mjs ADDRESS PORT CONNECTIONS FILE` is the client, and appends its total byte count to
// FILE twice a second.
import { appendFileSync } from "node:fs";
import net from "node:net";

const [address, port, count, file] = process.argv.slice(2);
const block = Buffer.alloc(65_536);

function sendAll(socket) {
  const more = () => {
    while (socket.write(block));
  };
  socket.on("drain", more);
  more();
}

if (address === "serve") {
  const ignore = (socket) => socket.on("error", () => {});
  net.createServer((socket) => ignore(socket).resume()).listen(9000, port);
  net.createServer((socket) => sendAll(ignore(socket))).listen(9001, port);
} else {
  let received = 0;
  const sockets = Array.from({ length: Number(count) }, () => {
    const socket = net.connect(Number(port), address);
    if (port === "9000") socket.on("connect", () => sendAll(socket));
    return socket.on("data", (data) => (received += data.length));
  });
  const sent = () => sockets.reduce((sum, socket) => sum + socket.bytesWritten - socket.writableLength, 0);
  setInterval(() => appendFileSync(file, `${Math.round(performance.now())} ${received + sent()}\n`), 500);
}
