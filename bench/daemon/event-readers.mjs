// Subscribes to an event stream many times, in a separate process. The first subscriber never reads. Sends "connected" to the
// parent, and "done" when all other subscribers have received the number of events that the parent specified.
//   argv[2]: the stream's URL; argv[3]: the number of subscribers
import { get } from "node:http";

const [address, count] = [process.argv[2], Number(process.argv[3])];
const end = Buffer.from("\r\n\r\n");
let connected = 0;
let left = count - 1;
let wanted = Infinity;

for (let i = 0; i < count; i++) {
  get(address, { agent: false, headers: { Accept: "text/event-stream" } }, (response) => {
    response.on("error", () => {});
    if (i > 0) read(response);
    if (++connected === count) process.send("connected");
  }).on("error", () => {});
}

function read(response) {
  let received = 0;
  response.on("data", (chunk) => {
    for (let at = chunk.indexOf(end); at >= 0; at = chunk.indexOf(end, at + 1))
      if (++received === wanted && --left === 0) process.send("done");
  });
}

process.on("message", (message) => {
  if (message === "stop") process.exit(0);
  wanted = message;
});
process.on("disconnect", () => process.exit(0));
