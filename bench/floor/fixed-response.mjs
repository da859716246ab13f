// The floor for reads: a TCP server that writes one prepared HTTP response for each request. The parent sends the body, and
// receives the port.
import { createServer } from "node:net";

process.once("message", (text) => {
  const response = Buffer.from(`HTTP/1.1 200 OK\r\nContent-Length: ${Buffer.byteLength(text)}\r\n\r\n${text}`);
  // A client sends each request in one small write and waits for the response, so each chunk is one request.
  const server = createServer({ noDelay: true }, (socket) =>
    socket.on("data", () => socket.write(response)).on("error", () => {}),
  );
  server.listen(0, "127.0.0.1", () => process.send(server.address().port));
});
process.on("disconnect", () => process.exit(0));
