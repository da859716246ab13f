// Subscribes to an event stream many times, in a separate process. The first subscriber never reads. Sends "connected" to the
// parent, and "done" when all other subscribers have received all events.
//   argv[2]: the stream's URL; argv[3]: the number of subscribers; argv[4]: the number of events
import { get } from "node:http";

const [address, count, wanted] = [process.argv[2], Number(process.argv[3]), Number(process.argv[4])];
const end = Buffer.from("\r\n\r\n");
const overlap = end.length - 1;
let connected = 0;
let left = count - 1;

for (let i = 0; i < count; i++) {
  get(address, { agent: false, headers: { Accept: "text/event-stream" } }, (response) => {
    response.on("error", () => {});
    if (i > 0) read(response);
    if (++connected === count) process.send("connected");
  }).on("error", () => {});
}

function read(response) {
  let received = 0;
  let tail = Buffer.alloc(0);
  const countEvents = (bytes) => {
    for (let at = bytes.indexOf(end); at >= 0; at = bytes.indexOf(end, at + 1))
      if (++received === wanted && --left === 0) process.send("done");
  };
  response.on("data", (chunk) => {
    // The end of an event may be split between chunks.
    const seam = Buffer.concat([tail, chunk.subarray(0, overlap)]);
    countEvents(seam);
    countEvents(chunk);
    tail = (chunk.length < overlap ? seam : chunk).subarray(-overlap);
  });
}

process.on("message", () => process.exit(0));
process.on("disconnect", () => process.exit(0));
