// Allocation with quota. 2,500 roles have a guarantee and limit of cpus 1, mem 1024, disk 1024, and 500 roles have four times
// that; each role has one framework. There are 3,000 agents with cpus 2, mem 2048, disk 2048. The first cycle satisfies all
// quotas, and the second has nothing to offer. The floor of the first cycle assigns each role's shortfall agent by agent, without
// sorting. The floor of the second visits every agent once.
//
//   node bench/quota.mjs [--full]
import { Random } from "../packages/base/dist/index.js";
import { Allocator } from "../packages/allocator/dist/index.js";
import { limitsFromNumbers, parseResources, quantitiesOf } from "../packages/resources/dist/index.js";
import { firstRound, line, runDirectly, sized } from "./measure.mjs";

const agents = 3000;
const roles = [
  ...Array.from({ length: 2500 }, (_, i) => ({ role: `small${i}`, size: 1 })),
  ...Array.from({ length: 500 }, (_, i) => ({ role: `large${i}`, size: 4 })),
];
const traits = {
  multiRole: true,
  gpuResources: false,
  regionAware: false,
  sharedResources: false,
  revocableResources: false,
  reservationRefinement: true,
};

export async function* run({ full = false } = {}) {
  const rounds = sized(full ? 11 : 5, 1);
  const first = [];
  const second = [];
  const floors = [];
  const idleFloors = [];
  for (let round = firstRound; round < rounds; round++) {
    const cycle = makeOurs();
    const [a, b] = [timed(cycle), timed(cycle)];
    const floor = timed(makeFloor());
    const idleFloor = timed(makeIdleFloor());
    const given = a.result.reduce((sum, { resources }) => sum + resources.find(({ name }) => name === "cpus").scalar.value, 0);
    if (given !== 4500 || b.result.length > 0) throw new Error(`${given} cpus offered first, ${b.result.length} offers then`);
    if (round < 0) continue;
    first.push(a.ms);
    second.push(b.ms);
    floors.push(floor.ms);
    idleFloors.push(idleFloor.ms);
  }
  yield line({ name: "3000 first", unit: "ms", rounds, mark: 200, figures: first, floors });
  yield line({ name: "3000 second", unit: "ms", rounds, mark: 2, figures: second, floors: idleFloors });
}

function timed(work) {
  const startMs = performance.now();
  const result = work();
  return { ms: performance.now() - startMs, result };
}

function makeOurs() {
  const allocator = new Allocator();
  const random = new Random(1);
  let nowMs = 0;
  for (const { role, size } of roles) {
    const text = `cpus:${size};mem:${1024 * size};disk:${1024 * size}`;
    const limits = limitsFromNumbers({ cpus: size, mem: 1024 * size, disk: 1024 * size });
    allocator.updateQuota(role, { guarantees: quantitiesOf(parse(text)), limits });
    allocator.addFramework(`framework-${role}`, { roles: [role], suppressedRoles: [], traits }, true, nowMs);
  }
  const total = parse("cpus:2;mem:2048;disk:2048");
  for (let i = 0; i < agents; i++) {
    const agentTraits = { hostname: `${i}`, multiRole: true, hierarchicalRole: true, region: undefined };
    allocator.addAgent({ id: `agent-${i}`, traits: agentTraits, total, used: new Map(), active: true }, nowMs);
  }
  return () => {
    nowMs += 1000;
    return allocator.allocate({ nowMs, random, scope: "all" });
  };
}

function makeFloor() {
  const missing = roles.map(({ size }) => ({ cpus: size, mem: 1024 * size, disk: 1024 * size }));
  return () => {
    const offers = [];
    let next = 0;
    for (let agent = 0; agent < agents && next < roles.length; agent++) {
      const free = { cpus: 2, mem: 2048, disk: 2048 };
      while (free.cpus > 0 && next < roles.length) {
        const lacks = missing[next];
        const resources = ["cpus", "mem", "disk"].map((name) => {
          const value = Math.min(free[name], lacks[name]);
          free[name] -= value;
          lacks[name] -= value;
          return { name, type: "SCALAR", scalar: { value }, allocation_info: { role: roles[next].role } };
        });
        offers.push({ agent, role: roles[next].role, resources });
        if (lacks.cpus === 0) next++;
      }
    }
    return offers;
  };
}

/** Returns the floor of the second cycle, which only checks each agent for changes. */
function makeIdleFloor() {
  const changed = new Uint8Array(agents);
  return () => {
    const offers = [];
    for (let agent = 0; agent < agents; agent++) if (changed[agent] === 1) offers.push(agent);
    return offers;
  };
}

function parse(text) {
  const parsed = parseResources(text);
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.value;
}

await runDirectly("quota", import.meta.url, run);
