// A separate process that contends for leadership and, while it leads, commits an increasing number as fast as it can. The test
// pauses and resumes it. The arguments are the address (zk://…/group) and the session timeout in ms. It prints `leads NODE`,
// `committed N`, `deposed` and `fault F` on stdout.
import { openZkStore, ZkElection, ZkSessions } from "../../packages/coordination/dist/index.js";

const [address, timeout] = process.argv.slice(2);
const print = (text) => process.stdout.write(`${text}\n`);
const sessions = new ZkSessions({ address, sessionTimeoutMs: Number(timeout), log: (message) => print(`log ${message}`) });
const election = new ZkElection({ sessions, label: "json.info_" });
await election.contend(Buffer.from("writer"), (leading) => {
  if (leading) void write();
  else print("deposed");
});

async function write() {
  // Read the election node only once. A paused process does not know that it was deposed, so the fence alone must block its
  // writes.
  const node = election.electionNode();
  print(`leads ${node}`);
  const store = await openZkStore({ sessions, root: `${sessions.path}/registry`, fence: () => node });
  await store.load();
  for (let n = 1; ; n++) {
    try {
      await store.commit([{ key: "writer", value: Buffer.from(String(n)) }]);
      print(`committed ${n}`);
    } catch (error) {
      return print(`fault ${error.fault}`);
    }
  }
}
