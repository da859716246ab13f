// Sends about 50 queries per second for a name to a DNS server, and never retries. Its output has the format of http-load.mjs.
import { Resolver } from "node:dns/promises";

const [name, server] = process.argv.slice(2);

setInterval(() => {
  const startedMs = Date.now();
  // A resolver that is used again shortens its timeout.
  const resolver = new Resolver({ tries: 1, timeout: 5_000 });
  resolver.setServers([server]);
  const print = (outcome) => console.log(startedMs, Date.now() - startedMs, outcome);
  resolver.resolve4(name).then(
    () => print("answered"),
    ({ code }) => print(code),
  );
}, 20);
