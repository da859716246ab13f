// Polls the election znodes for the leader, the HTTP endpoints for the host that serves, the stores for the last writer, and the
// ZooKeeper servers for their status.
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { connect as connectTls } from "node:tls";
import { leaderOf, openSessions, request } from "./load-access.mjs";

const groups = {
  master: { election: "/mesos", writes: "/mesos/registry/writes", candidate: /^json\.info_(\d+)$/ },
  marathon: { election: "/marathon/leader", writes: "/marathon/state/writes", candidate: /^member_(\d+)$/ },
};
const pollIntervalMs = 200;

export function watchLeaders({ settings, emit }) {
  const { zookeepers, masters, marathons, access } = settings;
  const sessions = openSessions(settings, "/");
  for (const [group, nodes] of Object.entries(groups)) void watchGroup({ group, nodes, sessions, emit });
  const report = changeReporter(emit);
  for (const host of masters)
    void probe(
      () => leads(settings, `${host}/slaves`),
      () => report("master", host),
    );
  for (const host of marathons) {
    const isOwn = (response) => leaderOf(response) === `http://${host}`;
    void probe(
      () => leads(settings, `${host}/v2/leader`, isOwn),
      () => report("marathon", host),
    );
  }
  for (const host of zookeepers) void watchServer(host, access ? connectTls : connect, emit);
}

async function watchGroup({ group, nodes, sessions, emit }) {
  let lastNode = "";
  let lastVersion = -1;
  for (;;) {
    try {
      const { client } = sessions;
      const names = (await client.getChildren(nodes.election)).filter((name) => nodes.candidate.test(name));
      const number = (name) => Number(nodes.candidate.exec(name)[1]);
      const [first] = names.sort((a, b) => number(a) - number(b));
      if (first !== lastNode) {
        const data = first && Buffer.from((await client.getData(`${nodes.election}/${first}`)).data).toString();
        emit({ kind: "leader", group, node: first, host: data && hostOf(group, data), atMs: Date.now() });
        lastNode = first;
      }
      const { data, stat } = await client.getData(nodes.writes);
      if (stat.version !== lastVersion && data.length > 0) {
        lastVersion = stat.version;
        const [writer] = Buffer.from(data).toString().split(" ");
        emit({ kind: "stored", group, version: stat.version, writer, atMs: Date.now() });
      }
    } catch {
      // No server is reachable or the znode does not exist yet. Retry on the next poll.
    }
    await sleep(pollIntervalMs);
  }
}

function hostOf(group, data) {
  if (group === "marathon") return data;
  const { address } = JSON.parse(data);
  return `${address.ip}:${address.port}`;
}

/** Reports the serving host when it changes, or after a gap in service. */
function changeReporter(emit) {
  const last = {};
  return (group, host) => {
    const atMs = Date.now();
    if (last[group]?.host !== host || atMs - last[group].atMs > 2_000) emit({ kind: "serves", group, host, atMs });
    last[group] = { host, atMs };
  };
}

async function probe(check, onSuccess) {
  for (;;) {
    if (await check().catch(() => false)) onSuccess();
    await sleep(pollIntervalMs);
  }
}

async function leads(settings, target, isOwn = () => true) {
  const response = await request(settings, target, { redirect: "manual", signal: AbortSignal.timeout(700) });
  await response.text();
  return response.status === 200 && isOwn(response);
}

async function watchServer(address, open, emit) {
  const [host, port] = address.split(":");
  for (;;) {
    const mode = await modeOf(open, host, Number(port));
    if (mode) emit({ kind: "zookeeper", host: address, mode, atMs: Date.now() });
    await sleep(1_000);
  }
}

function modeOf(open, host, port) {
  return new Promise((resolve) => {
    let reply = "";
    const socket = open(port, host, () => socket.write("srvr"));
    socket.setTimeout(1_000, () => socket.destroy());
    socket.on("data", (chunk) => (reply += chunk));
    socket.on("error", () => {});
    socket.on("close", () => resolve(/^Mode: (\w+)$/m.exec(reply)?.[1]));
  });
}
