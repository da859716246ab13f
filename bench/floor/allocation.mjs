// The minimum work of an allocation cycle. For every agent: read its free resources, find the framework with the lowest share
// that has not declined the agent, charge that framework, and build an offer. The offered resources never change, so they are
// built in advance. The cycle creates no closures, because V8 removes them in only some processes.

/** @param {{agents: number, frameworks: number}} shape */
export function makeFloor({ agents, frameworks }) {
  const free = [8000, 2082000, 3072000].map((millis) => new Float64Array(agents).fill(millis));
  const total = [24000 * agents, 4096000 * agents, 4096000 * agents];
  const words = Math.ceil(agents / 32);
  const refused = Array.from({ length: frameworks }, () => new Uint32Array(words));
  const heap = Int32Array.from({ length: frameworks }, (_, i) => i);
  const share = new Float64Array(frameworks);
  const allocated = total.map(() => new Float64Array(frameworks));
  const allocation = { role: "*" };
  const names = ["cpus", "mem", "disk"];
  const ports = { name: "ports", type: "RANGES", ranges: { range: [{ begin: 31001, end: 31001 }] }, allocation_info: allocation };
  const resources = Array.from({ length: agents }, (_, agent) => [
    ...names.map((name, r) => ({ name, type: "SCALAR", scalar: { value: free[r][agent] / 1000 }, allocation_info: allocation })),
    ports,
  ]);

  let heaped = frameworks;

  const siftDown = () => {
    const first = heap[0];
    let i = 0;
    for (;;) {
      let child = 2 * i + 1;
      if (child >= heaped) break;
      if (child + 1 < heaped && share[heap[child + 1]] < share[heap[child]]) child++;
      if (share[heap[child]] >= share[first]) break;
      heap[i] = heap[child];
      i = child;
    }
    heap[i] = first;
  };

  /** Removes the framework with the lowest share from the heap. */
  const pop = () => {
    const first = heap[0];
    heap[0] = heap[--heaped];
    siftDown();
    return first;
  };

  const push = (framework) => {
    let i = heaped++;
    while (i > 0 && share[heap[(i - 1) >> 1]] > share[framework]) {
      heap[i] = heap[(i - 1) >> 1];
      i = (i - 1) >> 1;
    }
    heap[i] = framework;
  };

  const passed = [];
  const hasRefused = (framework, agent) => (refused[framework][agent >> 5] & (1 << (agent & 31))) !== 0;

  const charge = (framework, agent) => {
    let dominant = 0;
    for (let r = 0; r < 3; r++) {
      allocated[r][framework] += free[r][agent];
      dominant = Math.max(dominant, allocated[r][framework] / total[r]);
    }
    share[framework] = dominant;
    siftDown();
  };

  /** Runs one cycle. The caller declines its offers permanently before the next cycle. */
  const cycle = () => {
    const offers = [];
    for (let agent = 0; agent < agents; agent++) {
      while (passed.length < frameworks && hasRefused(heap[0], agent)) passed.push(pop());
      if (heaped > 0) {
        const framework = heap[0];
        charge(framework, agent);
        offers.push({ framework, agent, role: "*", resources: resources[agent] });
      }
      while (passed.length > 0) push(passed.pop());
    }
    return offers;
  };
  const decline = (offers) => {
    for (const { framework, agent } of offers) refused[framework][agent >> 5] |= 1 << (agent & 31);
    for (const column of allocated) column.fill(0);
    share.fill(0);
  };
  return { cycle, decline };
}
