// Sends about 50 requests per second for a host name to the given proxies in turn. It prints one line for each finished request:
// the start time in milliseconds since the epoch, the duration, and the HTTP status or the error code.
import { get } from "node:http";

const [host, ...proxies] = process.argv.slice(2);
let sent = 0;

setInterval(() => {
  const startedMs = Date.now();
  // Every other round opens new connections. No request is retried.
  const agent = Math.floor(sent / proxies.length) % 2 === 0 ? undefined : false;
  const options = { headers: { host }, agent, signal: AbortSignal.timeout(30_000) };
  const outcome = new Promise((resolve) => {
    const fail = (error) => resolve(error.code);
    get(`http://${proxies[sent++ % proxies.length]}/`, options, (response) => {
      response.on("error", fail).on("end", () => resolve(response.statusCode));
      response.resume();
    }).on("error", fail);
  });
  void outcome.then((result) => console.log(startedMs, Date.now() - startedMs, result));
}, 20);
