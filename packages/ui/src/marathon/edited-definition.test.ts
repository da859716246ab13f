/** The forms of apps, pods and jobs, from the keystrokes to the request, against changes that someone else makes meanwhile. */
import * as fc from "fast-check";
import { afterEach, describe, expect, test, vi } from "vitest";
import { type Change, editing, jobEditing, patching, scaling, send } from "./change.ts";
import { appForm, type Draft, fieldsOf, type Form } from "./form-fields.ts";
import { definitionOf, type FormInput, withText } from "./form-input.ts";
import { jobForm } from "./jobs/job-fields.ts";
import { podForm } from "./pod-fields.ts";

afterEach(() => void vi.unstubAllGlobals());

const pieces = ["a", "B=1", " ", "\n", "\r\n", "\t", '"', '"q"', "\\", "\\n", "secret:", "{}", ",", "é", "\u2028"];
const awkward = fc.string({ unit: fc.constantFrom(...pieces), maxLength: 5 });
const amount = fc.integer({ min: 1, max: 99 });
const mapOf = (...names: string[]) => fc.dictionary(fc.constantFrom(...names), awkward, { noNullPrototype: true });
const labels = mapOf("team", "a/b", "x=y", " padded ", "two\nlines", "constructor").map((more) => ({ ...more, own: "1" }));
const env = mapOf("PEM", "B", "C").map((more) => ({
  ...more,
  OWN: "1",
  OLD: "x",
  DB: { secret: "a/b" },
  DB2: { secret: "two" },
}));
const secrets = fc.constant({ "a/b": { source: "shop/db" }, two: { source: "shop/db" }, file: { source: "shop/tls" } });
const autoscale = fc.record({ minInstances: amount, maxInstances: amount, cpuPercent: amount });
const some = <Item>(...items: Item[]) => fc.shuffledSubarray(items, { minLength: 1 });
const optional = <Value>(value: fc.Arbitrary<Value>) => fc.option(value, { nil: undefined, freq: 3 });
const constraints = awkward.chain((value) => some(["rack", "LIKE", `r  ${value}`], ["hostname", "UNIQUE"], ["os", "IS", "a b"]));

const apps = fc.record({
  id: fc.constant("/x"),
  cmd: awkward.map((text) => `run ${text}`),
  ...{ cpus: amount, mem: amount, disk: amount, gpus: amount, instances: amount, env, secrets, labels, constraints },
  spread: some("rack", "@zone"),
  autoscale: optional(autoscale),
  args: fc.array(awkward),
  networks: some<Draft>({ mode: "container", name: "a", labels: { x: "1" } }, { mode: "container", name: "b" }),
  container: fc.record({
    type: fc.constant("DOCKER"),
    docker: fc.record({ image: fc.constant("nginx"), privileged: fc.boolean() }),
    volumes: fc.constant([{ containerPath: "data", persistent: { size: 9 } }]),
    portMappings: some<Draft>(
      { containerPort: 80, name: "http", hostPort: 0 },
      { containerPort: 53, name: "dns", protocol: "udp" },
      { containerPort: 9, labels: { VIP_0: "/x:9" } },
    ),
  }),
  healthChecks: some<Draft>(
    { protocol: "COMMAND", command: { value: "true" } },
    { protocol: "MESOS_HTTP", path: "/up", intervalSeconds: 7 },
    { protocol: "TCP", portIndex: 0 },
  ),
});

const containerNamed = (name: string) =>
  fc.record({
    name: fc.constant(name),
    exec: fc.record({ command: fc.record({ shell: awkward.map((text) => `run ${text}`) }), overrideEntrypoint: fc.boolean() }),
    image: fc.record({ kind: fc.constant("DOCKER"), id: fc.constant("nginx"), forcePull: fc.boolean() }),
    resources: fc.record({ cpus: amount, mem: amount, disk: amount, gpus: amount }),
    environment: env,
    endpoints: some<Draft>(
      { name: "http", containerPort: 80, labels: { a: "1" } },
      { name: "dns", containerPort: 53, hostPort: 53 },
    ),
    volumeMounts: some<Draft>({ name: "logs", mountPath: "/a", readOnly: true }, { name: "logs", mountPath: "/b=c " }),
    healthCheck: fc.constantFrom(
      { exec: { command: { shell: "true" } } },
      { http: { endpoint: "http", path: "/" }, delaySeconds: 3 },
    ),
  });
const pods = fc.record({
  ...{ id: fc.constant("/x"), secrets, labels, autoscale: optional(autoscale) },
  scaling: fc.record({ kind: fc.constant("fixed"), instances: amount }),
  scheduling: constraints.map((all) => ({
    placement: { constraints: all.map(([fieldName, operator, value]) => ({ fieldName, operator, value })) },
    killSelection: "OLDEST_FIRST",
  })),
  networks: fc.constant([{ mode: "container/bridge", labels: { x: "1" } }]),
  volumes: fc.constant([{ name: "logs", host: "/var/log" }, { name: "unused" }]),
  containers: fc.tuple(containerNamed("main"), containerNamed("side")),
});

const jobs = fc.record({
  ...{ id: fc.constant("x"), labels, parallelism: amount, priority: amount, gang: optional(fc.constant(true)) },
  run: fc.record({
    ...{ cpus: amount, mem: amount, disk: amount, env, secrets, cmd: awkward.map((text) => `run ${text}`) },
    docker: fc.record({ image: fc.constant("nginx"), forcePullImage: fc.boolean() }),
  }),
  schedules: some(
    { id: "nightly", cron: "0 2 * * *", timezone: "Asia/Tokyo", enabled: false },
    { id: "weekly", cron: "0 3 * * 0", timezone: "UTC", concurrencyPolicy: "FORBID" },
  ),
});

/** A change of the JSON. Two edits with the same `slot` conflict, and `field` is the path of the form field that can make it. */
interface Edit {
  readonly field: string;
  readonly slot: string;
  // oxlint-disable-next-line typescript/no-explicit-any
  readonly apply: (definition: any, text: string, origin: Draft) => unknown;
}

const walk = (definition, path: string) =>
  path
    .split("/")
    .slice(1)
    .reduce((value, name) => value?.[name], definition);
/** `change` gets the value at the field's path. */
const within = (field: string, slot: string, change): Edit => ({
  field,
  slot: `${field} ${slot}`,
  apply: (definition, text) => change(walk(definition, field), text, definition),
});
function assign(path: string, value: (text: string) => unknown, field = path): Edit {
  const cut = path.lastIndexOf("/");
  const apply = (definition, text: string) =>
    Object.assign(walk(definition, path.slice(0, cut)) ?? {}, { [path.slice(cut + 1)]: value(text) });
  return { field, slot: path, apply };
}
const numbers = (parent: string, ...names: string[]) =>
  names.map((name) => assign(`${parent}/${name}`, (text) => 100 + text.length));
const word = (text: string) => `w${text.length}`;
const mapEdits = (field: string, own: string) => [
  within(field, "own", (map, text) => (map[own] = text)),
  ...["ONE", "TWO"].map((name) => within(field, name, (map, text) => (map[name] = text))),
  within(field, "old", (map) => delete map.OLD),
];
const listEdits = (field: string, change, ...added: unknown[]) => [
  within(field, "first", (list, text) => change(list[0], text, list)),
  { field, slot: `${field} first`, apply: (all, _, origin) => walk(origin, field).length > 1 && walk(all, field).shift() },
  ...added.map((item, i) => within(field, `added ${i}`, (list) => list.push(item))),
];
const commonEdits = [
  ...mapEdits("/labels", "own"),
  // These are in no field of any form.
  assign("/user", word),
  assign("/description", (text) => text),
];
const autoscaleEdits = numbers(
  "/autoscale",
  ..."minInstances maxInstances cpuPercent memPercent requestsPerSecond tolerancePercent scaleDownDelaySeconds".split(" "),
);
const switchesAutoscaleOff = { ...assign("/autoscale", () => undefined), slot: "/autoscale/" };

const appEdits: Edit[] = [
  ...[...commonEdits, ...autoscaleEdits, switchesAutoscaleOff, ...mapEdits("/env", "OWN")],
  ...numbers("", "cpus", "mem", "disk", "gpus", "instances"),
  assign("/cmd", (text) => `new ${text}`),
  assign("/container/docker/image", word),
  assign("/container/docker/forcePullImage", () => true),
  {
    field: "/onEveryAgent",
    slot: "/instances",
    apply: (app) => Object.assign(app, { onEveryAgent: true, instances: undefined }),
  },
  ...listEdits("/container/portMappings", (port) => (port.containerPort = 81), { containerPort: 1 }, { containerPort: 2 }),
  ...listEdits(
    "/networks",
    (network) => (network.name = "c"),
    { mode: "container", name: "d" },
    { mode: "container", name: "e" },
  ),
  ...listEdits("/constraints", (one, text) => one.splice(1, 2, "UNLIKE", text), ["a", "UNIQUE"], ["b", "GROUP_BY", "2"]),
  ...listEdits("/spread", (_, text, list) => (list[0] = word(text)), "one", "two"),
  within("/healthChecks", "http", (checks, text) => {
    const check = checks.find(({ path }) => path);
    return check ? (check.path = `/${word(text)}`) : checks.push({ protocol: "HTTP", portIndex: 0, path: "/new" });
  }),
  within("/healthChecks", "http", (checks, _, app) => {
    const others = checks.filter(({ path }) => !path);
    app.healthChecks = others.length > 0 ? others : undefined;
  }),
  {
    field: "",
    slot: "command check",
    apply: (app) => app.healthChecks?.forEach((one) => one.command && (one.timeoutSeconds = 5)),
  },
];

const podEdits: Edit[] = [
  ...[...commonEdits, ...autoscaleEdits, switchesAutoscaleOff, ...numbers("/scaling", "instances")],
  ...listEdits("/scheduling/placement/constraints", (one, value) => Object.assign(one, { value }), {
    fieldName: "a",
    operator: "UNIQUE",
  }),
  ...["/containers/0", "/containers/1"].flatMap((path) => [
    ...[...numbers(`${path}/resources`, "cpus", "mem", "disk", "gpus"), ...mapEdits(`${path}/environment`, "OWN")],
    assign(`${path}/name`, () => `renamed-${path.at(-1)}`),
    assign(`${path}/exec/command/shell`, (text) => `new ${text}`, `${path}/exec`),
    assign(`${path}/image/id`, word, `${path}/image`),
    assign(`${path}/healthCheck/http/path`, word, `${path}/healthCheck`),
    ...listEdits(`${path}/endpoints`, (one) => (one.containerPort = 81), { name: "a", hostPort: 0 }, { name: "b", hostPort: 0 }),
    within(`${path}/endpoints`, "first", ([one]) => (one.name = "renamed")),
    within(`${path}/volumeMounts`, "first", ([one], text) => (one.mountPath = `/${text}`)),
  ]),
];

const jobEdits: Edit[] = [
  ...[...commonEdits, ...mapEdits("/run/env", "OWN"), ...numbers("/run", "cpus", "mem", "disk")],
  ...numbers("", "parallelism", "priority"),
  assign("/run/cmd", (text) => `new ${text}`),
  assign("/run/docker/image", word),
  assign("/schedules/0/cron", (text) => `${text.length} 4 * * *`),
  assign("/schedules/0/timezone", () => "Europe/Paris"),
  assign("/schedules/0/enabled", () => true),
  assign("/gang", () => undefined),
  assign("/revocable", () => true),
  { field: "", slot: "new schedule", apply: (job) => job.schedules.push({ id: "more", cron: "* * * * *" }) },
];

const copyOf = (value: unknown): Draft => JSON.parse(JSON.stringify(value)) as Draft;

function withEdits(definition: Draft, edits: readonly (readonly [Edit, string])[], origin = definition): Draft {
  const copy = copyOf(definition);
  for (const [{ apply }, text] of edits) apply(copy, text, origin);
  return copyOf(copy);
}

/** Returns the body that a server gets whose present definition is `stored`. */
async function bodyOf(change: Change, stored: Draft): Promise<unknown> {
  let body: unknown;
  vi.stubGlobal("fetch", async (url: string, request: RequestInit) => {
    if (request.method !== "GET") body = JSON.parse(request.body as string);
    const versioned = url.includes("/jobs/") ? stored : { ...stored, version: "2030-01-01T00:00:00.000Z" };
    return Response.json(/\/apps\/+x$/.test(url) ? { app: versioned } : versioned);
  });
  await send(change);
  return body;
}

const [app, pod] = [{ id: "/x" }, { id: "/x", pod: {} as never }];

describe.each<[string, Form, fc.Arbitrary<unknown>, Edit[], (body: Draft, base: Draft) => Change]>([
  ["an app", appForm, apps, appEdits, (body, base) => editing(app, body, base)],
  ["a pod", podForm, pods, podEdits, (body, base) => editing(pod, body, base)],
  ["a job", jobForm, jobs, jobEdits, (body, base) => jobEditing("x", body, base)],
])("the form of %s", (_, form, generated, edits, changeOf) => {
  const definitions = generated.map(copyOf);
  const fieldsIn = (definition: Draft) => fieldsOf(form.partsOf(definition)).filter(({ key }) => key !== "id");
  const someEdits = fc.uniqueArray(fc.tuple(fc.constantFrom(...edits), awkward), {
    maxLength: 5,
    selector: ([{ field }]) => field,
  });
  /** Empties the field, types a part of the text, and then all of it. */
  const retyped = (input: FormInput, path: string, text: string): FormInput =>
    ["", `${text.slice(0, text.length / 2)}?`, text].reduce((next, typed) => withText(next, path, typed), input);
  const conflict = (a: Edit, b: Edit): boolean => a.slot.startsWith(b.slot) || b.slot.startsWith(a.slot);
  const independent = <One extends readonly [Edit, string]>(all: readonly One[], taken: readonly One[] = []): One[] =>
    all.filter(([edit], i) => ![...taken, ...all.slice(0, i)].some(([other]) => conflict(edit, other)));

  test("has no field without a generated edit", async () => {
    const paths = (await fc.sample(definitions, 20)).flatMap((definition) => fieldsIn(definition).map(({ path }) => path));
    expect(paths.filter((path) => !edits.some(({ field }) => field === path))).toEqual([]);
  });

  test("changes nothing if its fields are retyped as they were", async () => {
    await fc.assert(
      fc.property(definitions, (origin) => {
        const input = fieldsIn(origin).reduce((next, { path, read }) => retyped(next, path, read(origin)), { origin, texts: [] });
        expect(definitionOf(form, input)).toEqual(origin);
      }),
    );
  });

  test("sends the user's changes together with those that someone else has made meanwhile, and no other", () =>
    fc.assert(
      fc.property(definitions, someEdits, someEdits, async (origin, wanted, more) => {
        const fieldAt = (path: string) => fieldsIn(origin).find((field) => field.path === path);
        const own = independent(wanted.filter(([{ field }]) => fieldAt(field)));
        const target = withEdits(origin, own);
        const input = own.reduce((next, [{ field }]) => retyped(next, field, fieldAt(field)!.read(target)), {
          origin,
          texts: [],
        });
        const edited = copyOf(definitionOf(form, input));
        expect(edited).toEqual(target);
        const stored = withEdits(origin, independent(more, own));
        expect(await bodyOf(changeOf(edited, origin), stored)).toEqual(withEdits(stored, own, origin));
      }),
      { numRuns: 150 },
    ));
});

test("scaling a pod changes only its count", () =>
  fc.assert(
    fc.property(pods.map(copyOf), fc.nat(9), async (stored, instances) => {
      expect(await bodyOf(scaling(pod, instances), stored)).toEqual({ ...stored, scaling: { kind: "fixed", instances } });
    }),
    { numRuns: 20 },
  ));

test("a suggested change keeps the labels and constraints that were added after the suggestion", () =>
  fc.assert(
    fc.property(apps, awkward, async (shown, label) => {
      const [labels, constraints] = [{ ...shown.labels, added: label }, [...shown.constraints, ["new", "UNIQUE"]]];
      const patch = { mem: 100, labels: { ...shown.labels, own: "2" }, constraints: shown.constraints.slice(1) };
      const stored = copyOf({ ...shown, labels, constraints });
      expect(await bodyOf(patching(shown, patch), stored)).toEqual({
        ...stored,
        ...{ mem: 100, labels: { ...labels, own: "2" }, constraints: constraints.slice(1) },
      });
    }),
    { numRuns: 20 },
  ));
