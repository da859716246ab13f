// Returns every UDP packet unchanged. The `lookup` option spares each `send` the asynchronous host name lookup.
import { createSocket } from "node:dgram";

const socket = createSocket({ type: "udp4", lookup: (address, _options, found) => found(null, address, 4) });
socket.on("message", (message, { port, address }) => socket.send(message, port, address));
socket.on("listening", () => process.send({ port: socket.address().port }));
socket.bind(0, "127.0.0.1");
process.on("disconnect", () => socket.close());
