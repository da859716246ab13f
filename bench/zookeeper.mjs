// Pipelined creates through our ZooKeeper client against a real server (Debian's `zookeeper` package, which syncs its log). One
// client creates 100-byte nodes under 256 parents, with at most 1,000 requests in flight. `multi x100` puts 100 creates in each
// multi and sends all multis concurrently. Floor: the same requests, encoded in advance and written to a bare socket.
//
//   node bench/zookeeper.mjs [--full]
import { openAcl, ZooKeeper } from "../packages/zookeeper/dist/index.js";
import { hasZooKeeper, startZooKeeper } from "./daemon/zookeeper-server.mjs";
import { timeRaw } from "./floor/raw-zookeeper.mjs";
import { inTurn, runDirectly, sized } from "./measure.mjs";

const window = 1000;
const data = new Uint8Array(100).fill(97);

export async function* run({ full = false } = {}) {
  if (!hasZooKeeper()) return console.error("zookeeper: not measured, it needs Debian's package zookeeper");
  const count = sized(full ? 50_000 : 20_000);
  const rounds = full ? 7 : 3;
  const server = await startZooKeeper();
  const zk = new ZooKeeper(`zk://127.0.0.1:${server.port}/`, { sessionTimeoutMs: 20_000, requestTimeoutMs: 60_000 });
  try {
    let made = 0;
    const fresh = () => makeParents(zk, `/bench-${made++}`);
    const creates = async () => measureCreates(zk, await fresh(), count);
    const rawCreates = async () =>
      measureRaw(
        server.port,
        numbers(count)
          .map(await fresh())
          .map(creation),
        1,
      );
    yield await inTurn({ name: "creates", unit: "per_s", rounds, mark: 8000, ours: creates, floor: rawCreates });
    const multis = async () => measureMultis(zk, await fresh(), count);
    const rawMultis = async () => measureRaw(server.port, multisOf(numbers(count).map(await fresh())), 100);
    yield await inTurn({ name: "multi x100", unit: "per_s", rounds, mark: 8000, ours: multis, floor: rawMultis });
  } finally {
    await zk.close();
    await server.stop();
  }
}

/** Creates a root with 256 children, like the registry's layout. */
async function makeParents(zk, root) {
  await zk.create(root);
  await zk.multi(Array.from({ length: 256 }, (_, i) => ({ kind: "create", path: `${root}/${i}` })));
  return (i) => `${root}/${i & 255}/node-${i}`;
}

async function measureCreates(zk, pathOf, count) {
  const startMs = performance.now();
  let next = 0;
  const worker = async () => {
    for (let i = next++; i < count; i = next++) await zk.create(pathOf(i), data);
  };
  await Promise.all(Array.from({ length: window }, worker));
  return (count * 1000) / (performance.now() - startMs);
}

async function measureMultis(zk, pathOf, count) {
  const startMs = performance.now();
  const batches = [];
  for (let at = 0; at < count; at += 100) {
    const changes = Array.from({ length: 100 }, (_, i) => ({ kind: "create", path: pathOf(at + i), data }));
    batches.push(zk.multi(changes));
  }
  await Promise.all(batches);
  return (count * 1000) / (performance.now() - startMs);
}

/** Returns the nodes per second that the floor creates. Each operation creates `nodes` nodes. */
async function measureRaw(port, operations, nodes) {
  return (operations.length * nodes * 1000) / (await timeRaw({ port, operations, window }));
}

function multisOf(paths) {
  return numbers(paths.length / 100).map((i) => ({
    kind: "multi",
    changes: paths.slice(100 * i, 100 * (i + 1)).map(creation),
  }));
}

function numbers(count) {
  return Array.from({ length: count }, (_, i) => i);
}

function creation(path) {
  return { kind: "create", path, data, acl: openAcl, mode: "persistent" };
}

await runDirectly("zookeeper", import.meta.url, run);
