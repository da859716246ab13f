// One process of bench/allocation.mjs: builds a cluster, times its allocation cycles, and prints the medians as JSON.
//   argv[2]: JSON with `agents`, `frameworks`, `reasons`, `cycles` and `checkout`. Without a checkout, the floor is timed.
import { createHash } from "node:crypto";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { makeFloor } from "./floor/allocation.mjs";
import { median } from "./measure.mjs";

const TRAITS = {
  multiRole: true,
  gpuResources: false,
  regionAware: false,
  sharedResources: false,
  revocableResources: false,
  reservationRefinement: true,
};

const { checkout, cycles, ...shape } = JSON.parse(process.argv[2]);
const load = async (name) =>
  checkout ? await import(pathToFileURL(join(checkout, "packages", name, "dist/index.js")).href) : {};
const { Random } = await load("base");
const { Allocator } = await load("allocator");
const { allocate: markAllocated, parseResources } = await load("resources");
const make = checkout ? makeOurs : makeFloor;

warmUp();
console.log(JSON.stringify(measure()));

/** Runs cycles on a small cluster so that the JIT compiles the code, as it does in a master that allocates every second. */
function warmUp() {
  const { cycle, decline } = make({ agents: Math.min(1000, shape.agents), frameworks: 100, reasons: true });
  for (let round = 0; round < 40; round++) decline(cycle(round));
}

/** Times the cycles after one uncounted cycle. `digest` identifies all offers, including their order and resources. */
function measure() {
  const { cycle, decline, questions } = make(shape);
  const times = [];
  const offered = [];
  for (let round = -1; round < cycles; round++) {
    const start = performance.now();
    const offers = cycle(round);
    times.push(performance.now() - start);
    if (offers.length !== shape.agents) throw new Error(`${offers.length} offers instead of ${shape.agents}`);
    decline(offers);
    if (shape.digest) offered.push(createHash("sha256").update(JSON.stringify(offers)).digest("hex"));
  }
  return { cycleMs: median(times.slice(1)), questionMs: questions && median(questions.slice(1)), digest: offered.join() };
}

function makeOurs({ agents, frameworks, reasons }) {
  const allocator = new Allocator();
  const random = new Random(1);
  let nowMs = 0;
  const id = (i) => `framework-${String(i).padStart(5, "0")}`;
  for (let i = 0; i < frameworks; i++) {
    allocator.addFramework(id(i), { roles: ["*"], suppressedRoles: [], traits: TRAITS }, true, nowMs);
  }
  const total = parse("cpus:24;mem:4096;disk:4096;ports:[31000-32000]");
  const used = markAllocated(parse(`cpus:16;mem:2014;disk:1024;ports:[${fragments()}]`), "*");
  for (let i = 0; i < agents; i++) {
    const traits = { hostname: `agent-${i}`, multiRole: true, hierarchicalRole: true, region: undefined };
    allocator.addAgent({ id: `agent-${i}`, traits, total, used: new Map([[id(i % frameworks), used]]), active: true }, nowMs);
  }
  const questions = [];
  return {
    questions,
    cycle(round) {
      nowMs += 1000;
      const offers = allocator.allocate({ nowMs, random, scope: "all" });
      const asked = performance.now();
      if (reasons) allocator.explain({ frameworkId: id((round + frameworks) % frameworks) }, nowMs);
      questions.push(performance.now() - asked);
      return offers;
    },
    decline(offers) {
      for (const { frameworkId, agentId, resources } of offers) {
        allocator.recover({ frameworkId, agentId, resources, filters: { refuseSeconds: Number.MAX_VALUE } }, nowMs);
      }
    },
  };
}

/** Splits the ports 31000-32000 into 16 ranges: 15 single ports with gaps between them, and one range for the rest. */
function fragments() {
  const singles = Array.from({ length: 15 }, (_, i) => `${31000 + 2 * i}-${31000 + 2 * i}`);
  return [...singles, "31030-32000"].join(",");
}

function parse(text) {
  const parsed = parseResources(text);
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.value;
}
