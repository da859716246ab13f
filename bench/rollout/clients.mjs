// The clients of the rollout benchmark. They run until `stop` is called.
import { Resolver } from "node:dns/promises";
import { Agent, request } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const requestsPerSecond = 200;
/** A request that takes longer has failed. */
const timeoutMs = 10_000;

export async function post(port, host, agent) {
  const options = { host: "127.0.0.1", port, method: "POST", headers: { host }, agent, signal: AbortSignal.timeout(timeoutMs) };
  const response = await new Promise((resolve, reject) => request(options, resolve).on("error", reject).end("order=1"));
  return { statusCode: response.statusCode, body: await text(response) };
}

/** Sends POST requests at a fixed rate, regardless of the responses. It never retries a request. */
export function startLoad(port, host) {
  const agent = new Agent({ keepAlive: true });
  const pending = new Set();
  /** The first response of each task, by task ID. */
  const firstResponses = new Map();
  const failures = [];
  let [sent, reported] = [0, 0];
  const send = async () => {
    const { statusCode, body } = await post(port, host, agent);
    if (statusCode !== 200) throw new Error(`${statusCode} ${body.trim()}`);
    const served = JSON.parse(body);
    if (!firstResponses.has(served.taskId)) firstResponses.set(served.taskId, served);
  };
  const startMs = performance.now();
  const timer = setInterval(() => {
    for (; sent < ((performance.now() - startMs) * requestsPerSecond) / 1000; sent++) {
      const one = send().catch((error) => failures.push(`${new Date().toISOString()} ${error.message}`));
      pending.add(one);
      void one.then(() => pending.delete(one));
    }
  }, 1000 / requestsPerSecond);
  return {
    firstResponses,
    /** Waits for the requests in progress, and returns the results since the previous call. */
    async take() {
      const requests = sent - reported;
      reported = sent;
      await Promise.all(pending);
      return { requests, failures: failures.splice(0) };
    },
    stop() {
      clearInterval(timer);
      agent.destroy();
    },
  };
}

const dnsPollIntervalMs = 10;

/** Polls the SRV records of a name, and records when each port was first listed. */
export function watchRecords(port, name) {
  /** For each port, the times at which it appeared. A later task may reuse a port. */
  const appearances = new Map();
  const stopping = new AbortController();
  let listed = new Set();
  const polling = (async () => {
    while (!stopping.signal.aborted) {
      const resolver = new Resolver({ timeout: 1000, tries: 1 }); // A new resolver has an empty cache.
      resolver.setServers([`127.0.0.1:${port}`]);
      const ports = new Set((await resolver.resolveSrv(name).catch(() => [])).map((record) => record.port));
      for (const one of ports) if (!listed.has(one)) appearances.set(one, [...(appearances.get(one) ?? []), Date.now()]);
      listed = ports;
      await sleep(dnsPollIntervalMs);
    }
  })();
  return {
    appearances,
    stop() {
      stopping.abort();
      return polling;
    },
  };
}
