/** Realistic Marathon definitions. Each either completes its deployment or is rejected with the path of the invalid field. */
import { decodeUtf8, type Secret, type TaskInfo } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { checks } from "./definitions/checks.ts";
import { commands } from "./definitions/commands.ts";
import { containers } from "./definitions/containers.ts";
import type { Definition } from "./definitions/definition.ts";
import { groups } from "./definitions/groups.ts";
import { persistentVolumes } from "./definitions/persistent-volumes.ts";
import { legacyFormats } from "./definitions/legacy-formats.ts";
import { placement } from "./definitions/placement.ts";
import { pods } from "./definitions/pods.ts";
import { type FakeAgent, FakeCluster } from "./fake-cluster.ts";

/** Two racks in two zones. The last agent has GPUs, so only apps that request GPUs use it. */
const agents: readonly FakeAgent[] = [
  { rack: "r1", zone: "east", level: 1 },
  { rack: "r1", zone: "east", level: 2 },
  { rack: "r2", zone: "west", level: 3 },
  { rack: "r2", zone: "west", level: 4, gpus: 2 },
].map(({ rack, zone, level, gpus }, i) => ({
  id: `agent-${i}`,
  hostname: `host-${i}`,
  cpus: 8,
  mem: 8192,
  gpus,
  attributes: [
    { name: "rack", type: "TEXT", text: { value: rack } },
    { name: "level", type: "SCALAR", scalar: { value: level } },
  ],
  more: { domain: { fault_domain: { region: { name: "home" }, zone: { name: zone } } } },
}));

function clusterFor({ flags }: Definition): FakeCluster {
  const c = new FakeCluster(agents, flags).start();
  for (const name of ["shop/db", "shop/key", "shop/registry"]) c.http("PUT", `/v2/secrets/${name}`, { value: "sesame" });
  return c;
}

function send(c: FakeCluster, { json }: Definition) {
  return c.http("POST", json["containers"] ? "/v2/pods" : json["apps"] || json["groups"] ? "/v2/groups" : "/v2/apps", json);
}

interface Pairs {
  readonly labels?: unknown;
  readonly variables?: readonly { readonly name: string; readonly value?: string; readonly secret?: Secret }[];
}

/** Converts lists of variables and labels to objects keyed by name. */
function plain(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  const { labels, variables } = value as Pairs;
  if (Array.isArray(labels)) return Object.fromEntries(labels.map((label) => [label.key, label.value]));
  if (variables) return Object.fromEntries(variables.map(({ name, value: text, secret }) => [name, text ?? textOf(secret)]));
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, plain(inner)]));
}

function textOf(secret: Secret | undefined): string {
  return decodeUtf8(secret?.value?.data ?? new Uint8Array());
}

function titled(definitions: readonly Definition[]): readonly (readonly [string, Definition])[] {
  return definitions.map((definition) => [definition.about, definition]);
}

describe.each([
  ["commands", commands],
  ["containers", containers],
  ["placement", placement],
  ["checks", checks],
  ["persistent volumes", persistentVolumes],
  ["legacy formats", legacyFormats],
  ["groups", groups],
  ["pods", pods],
])("%s", (_, definitions) => {
  it.each(titled(definitions.filter(({ refused }) => !refused)))("%s: runs", (_about, definition) => {
    const { runs = 1, task = {}, order, hosts } = definition;
    const c = clusterFor(definition);
    const answer = send(c, definition);
    expect([answer.status, answer.json.details]).toEqual([201, undefined]);
    const launched: TaskInfo[] = [];
    c.outcome = (info) => {
      launched.push(info);
      return ["TASK_RUNNING"];
    };
    for (let i = 0; i < 10; i++) {
      c.advance(6_000);
      for (const one of c.running())
        if (one.info.health_check && !one.healthy) c.update(one.info.task_id.value, "TASK_RUNNING", { healthy: true });
    }
    expect(c.http("GET", "/v2/deployments").json).toEqual([]);
    expect(c.running()).toHaveLength(runs);
    if (launched[0]) expect(plain(launched[0])).toMatchObject(task);
    if (order) expect(launched.map(({ name }) => name)).toEqual(order);
    if (hosts)
      expect(
        c
          .running()
          .map(({ agent }) => agent.hostname)
          .toSorted(),
      ).toEqual(hosts);
  });

  it.each(titled(definitions.filter(({ refused }) => refused)))("%s: is rejected", (_about, definition) => {
    const [path, error] = definition.refused ?? [];
    const c = clusterFor(definition);
    const answer = send(c, definition);
    expect(answer.status).toBe(422);
    const errors = answer.json.details
      .filter((one: { path: string }) => one.path === path)
      .flatMap((one: { errors: string[] }) => one.errors);
    expect(errors, answer.text).toContainEqual(typeof error === "string" ? error : expect.stringMatching(error ?? ""));
    expect(c.http("GET", "/v2/apps").json.apps).toEqual([]);
  });
});
