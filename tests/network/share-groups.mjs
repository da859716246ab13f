// Shares the link e0 using only cgroup v2, until SIGTERM. Usage: `share-groups.mjs HIERARCHY ROOT RUNTIME_DIR NAME=CPUS ...`
import { once } from "node:events";
import { releaseLink, LinkShares, acquireLink } from "../../packages/containers/dist/index.js";

const [hierarchy, root, runtimeDir, ...all] = process.argv.slice(2);
const place = { runtimeDir, tag: "groups", hierarchy, root };
const taken = await acquireLink(place, { name: "e0", speed: 12_500_000 });
if (!taken.ok) throw new Error(taken.error);
const shares = new LinkShares(taken.value, { egress: {}, ingress: {}, isolateExisting: true, cpus: 5 }, console.log);
for (const [id, cpus] of all.map((one) => one.split("=")))
  shares.add({ id, cpus: Number(cpus) }, [
    { kind: "group", value: `${hierarchy}/${root}/${id}`.slice("/sys/fs/cgroup/".length) },
  ]);
await shares.start();
console.log("shares the link");
const hold = setInterval(() => {}, 1000);
await once(process, "SIGTERM");
await shares.close();
await releaseLink(place);
clearInterval(hold);
