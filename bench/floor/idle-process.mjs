// The minimum for an idle single-process cluster: a process that only listens.
//   argv: the ports
import { createServer } from "node:net";

for (const port of process.argv.slice(2)) createServer().listen(Number(port), "127.0.0.1");
