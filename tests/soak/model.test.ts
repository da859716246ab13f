import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import {
  afterConsent,
  exposedValues,
  type Kind,
  type Ledger,
  type Mount,
  mountKinds,
  mountsAtStake,
  outcomeOf,
  problemsOf,
  type Project,
  recordWrite,
  type Replica,
  type Service,
  stoppedReplicas,
  withPhotos,
  withVolumeNames,
} from "./model.ts";

const mountOf = (kind: Kind): Mount => ({ id: "data", kind, source: "data", target: "/data" });
const settings = { setting: "one", code: "one", image: "one", variable: "key1", secret: "secret1" };

function projectOf(kind: Kind, service: Partial<Service> = {}, mount: Partial<Mount> = {}): Project {
  return {
    name: "shop",
    photos: [],
    services: [{ id: "db", name: "db", replicas: 1, setting: "one", mounts: [{ ...mountOf(kind), ...mount }], ...service }],
    code: "one",
    image: "one",
    variable: { name: "KEY", value: "key1" },
    secret: { name: "password", file: "outdated", value: "secret1" },
  };
}

const seeing = (...data: string[]): Replica => ({ container: "c1", service: "db", settings, writes: { data } });
const brokenRules = (project: Project, data: string[][], ...replicas: Replica[]): string[] =>
  problemsOf(project, { data }, replicas).map(({ rule }) => rule);

test("the model imports nothing", () => {
  expect(readFileSync(new URL("model.ts", import.meta.url), "utf8")).not.toMatch(/\bimport\b/);
});

test.each(Object.keys(mountKinds) as Kind[])("one missing write in a mount of the kind %s is a problem", (kind) => {
  expect(brokenRules(projectOf(kind), [["a", "b"]], seeing("a", "b", "other"))).toEqual([]);
  expect(brokenRules(projectOf(kind), [["a", "b"]], seeing("b"))).toEqual(["data"]);
});

test("a new replica must see shared data, but its own volume starts empty", () => {
  expect(brokenRules(projectOf("named", { replicas: 2 }), [["a"]], seeing("a"), seeing())).toEqual(["data"]);
  expect(brokenRules(projectOf("anonymous", { replicas: 2 }), [["a"]], seeing("a"), seeing())).toEqual([]);
});

test("the writes of a replica that was scaled away are due when it returns", () => {
  const lists = [["a"], ["b"]];
  expect(brokenRules(projectOf("perReplica"), lists, seeing("b"))).toEqual([]);
  expect(brokenRules(projectOf("perReplica"), lists, seeing())).toEqual(["data"]);
  expect(brokenRules(projectOf("perReplica", { replicas: 2 }), lists, seeing("b"), seeing("a"))).toEqual([]);
  expect(brokenRules(projectOf("perReplica", { replicas: 2 }), lists, seeing("b"), seeing("b"))).toEqual(["data"]);
});

test.each([
  ["named", [["a", "b", "c"]]],
  ["anonymous", [["a", "c"], ["b"]]],
] as const)("a write to a mount of the kind %s joins the data that its writer sees", (kind, data) => {
  const ledger: Ledger = {};
  recordWrite(ledger, mountOf(kind), seeing(), "a");
  recordWrite(ledger, mountOf(kind), seeing(), "b");
  recordWrite(ledger, mountOf(kind), seeing("a"), "c");
  expect(ledger).toEqual({ data });
});

test("missing, additional and unknown replicas are problems", () => {
  for (const replicas of [[], [seeing(), seeing()], [seeing(), { ...seeing(), service: "old" }]])
    expect(brokenRules(projectOf("named"), [], ...replicas)).toEqual(["running"]);
});

test.each([
  ["db", "setting"],
  ["db", "image"],
  ["app", "code"],
  ["web", "code"],
  ["web", "variable"],
  ["web", "secret"],
] as const)("%s must have the requested %s", (id, key) => {
  const project = projectOf(id === "app" ? "sources" : "named", { id });
  expect(brokenRules(project, [], seeing())).toEqual([]);
  expect(brokenRules(project, [], { ...seeing(), settings: { ...settings, [key]: "other" } })).toEqual(["settings"]);
});

test("a harmless change does not justify a refusal", () => {
  expect(mountsAtStake(projectOf("named"), projectOf("named", { name: "pg" }, { target: "/new" }))).toEqual([]);
  expect(mountsAtStake(projectOf("anonymous"), projectOf("anonymous", { setting: "two", replicas: 2 }))).toEqual([]);
  expect(mountsAtStake(projectOf("sources"), { ...projectOf("sources"), code: "two" })).toEqual([]);
});

test("data is at stake when a name that identifies it changes", () => {
  for (const [kind, after] of [
    ["anonymous", projectOf("named")],
    ["anonymous", projectOf("anonymous", { name: "pg" })],
    ["named", projectOf("named", {}, { source: "new" })],
    ["named", { ...projectOf("named"), name: "store" }],
  ] as const)
    expect(mountsAtStake(projectOf(kind), after)).toEqual(["data"]);
});

test("consent gives up only the data at stake", () => {
  const before = { ...projectOf("named"), photos: ["photo"] };
  const ledger = withPhotos({ data: [["a"]], uploads: [["b"]] }, before);
  expect(afterConsent(ledger, before, projectOf("named"))).toEqual({ data: [["a"]], uploads: [["b"]] });
  expect(afterConsent(ledger, before, { ...projectOf("anonymous"), photos: ["photo"] })).toEqual({ uploads: [["b", "photo"]] });
});

test("a rollback keeps the name of a volume that had none, and reverts any other", () => {
  const before = projectOf("named", {}, { source: "new" });
  expect(withVolumeNames(projectOf("anonymous"), before)).toEqual(before);
  expect(withVolumeNames(projectOf("named"), before)).toEqual(projectOf("named"));
});

test("a refusal needs both the exit status and the message", () => {
  const message = "Nothing was changed.";
  expect([0, 1, 2, null].map((status) => outcomeOf(status, message))).toEqual(["succeeded", "refused", "failed", "failed"]);
  expect(outcomeOf(1, "Timed out")).toBe("failed");
});

test("a replaced container is a change", () => {
  expect(stoppedReplicas([seeing()], [seeing()])).toEqual([]);
  expect(stoppedReplicas([seeing()], [{ ...seeing(), container: "c2" }])).toHaveLength(1);
});

test("output may name a variable or a secret, but not show its value", () => {
  expect(exposedValues(projectOf("named"), "KEY password")).toEqual([]);
  expect(exposedValues(projectOf("named"), "key1 secret1")).toHaveLength(2);
});
