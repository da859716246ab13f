import { expect, test } from "vitest";
import { type Draft, appForm, errorsByField, fieldsOf, newAppForm } from "./form-fields.ts";

const fields = new Map(fieldsOf(appForm.partsOf({})).map((field) => [field.key, field]));
const write = (app: Draft, key: string, typed: string): Draft => fields.get(key)!.write(app, typed);

test.each<[string, string, Draft, Draft]>([
  ["cmd", "sleep 1", { id: "/x" }, { id: "/x", cmd: "sleep 1" }],
  ["cmd", "", { id: "/x", cmd: "sleep 1" }, { id: "/x" }],
  ["cpus", "0.50", {}, { cpus: 0.5 }],
  ["cpus", "many", {}, { cpus: "many" }],
  ["image", "nginx", {}, { container: { docker: { image: "nginx" }, type: "DOCKER" } }],
  ["image", "", { container: { docker: { image: "nginx" }, type: "DOCKER" } }, {}],
  [
    "networks",
    "@team",
    { networks: [{ mode: "container/bridge" }], container: { portMappings: [{ containerPort: 80, hostPort: 0 }] } },
    { networks: [{ mode: "container", name: "@team" }], container: { portMappings: [{ containerPort: 80, hostPort: 0 }] } },
  ],
  [
    "image",
    "",
    { container: { docker: { image: "n", privileged: false }, type: "DOCKER", volumes: [{}] } },
    { container: { type: "MESOS", volumes: [{}] } },
  ],
  [
    "containerPorts",
    "",
    { networks: [{ mode: "container/bridge" }], container: { portMappings: [{}] } },
    { networks: [{ mode: "container/bridge" }] },
  ],
  ["healthPath", "", { healthChecks: [{ protocol: "COMMAND" }] }, { healthChecks: [{ protocol: "COMMAND" }] }],
  ["env", 'PEM="a\\nb"\nB="x', { env: { PEM: "a\nb" } }, { env: { PEM: "a\nb", B: '"x' } }],
  ["networks", "", { networks: [{ mode: "container", name: "@team" }] }, {}],
  ["env", "A=1\n\nB=x=y", {}, { env: { A: "1", B: "x=y" } }],
  ["env", "A=1\nB=secret:shop/db", {}, { env: { A: "1", B: { secret: "B" } }, secrets: { B: { source: "shop/db" } } }],
  ["env", "A=1", { env: { B: { secret: "B" } }, secrets: { B: { source: "" } } }, { env: { A: "1" } }],
  ["env", 'A="secret:x"\nB=1', { env: { A: "secret:x" } }, { env: { A: "secret:x", B: "1" } }],
  [
    "constraints",
    "rack UNLIKE r4\nhostname UNIQUE",
    {},
    {
      constraints: [
        ["rack", "UNLIKE", "r4"],
        ["hostname", "UNIQUE"],
      ],
    },
  ],
  ["onEveryAgent", "set", { id: "/x", instances: 1 }, { id: "/x", onEveryAgent: true }],
  ["onEveryAgent", "", { id: "/x", onEveryAgent: true }, { id: "/x" }],
  ["autoscale", "set", { instances: 2 }, { instances: 2, autoscale: { minInstances: 2, maxInstances: 8, cpuPercent: 70 } }],
  ["autoscale", "", { instances: 3, autoscale: { maxInstances: 8 } }, { instances: 3 }],
  ["spread", "@zone, hostname", {}, { spread: ["@zone", "hostname"] }],
  ["spread", " ", { id: "/x", spread: ["rack"] }, { id: "/x" }],
  ["healthPath", "/ok", {}, { healthChecks: [{ protocol: "HTTP", path: "/ok", portIndex: 0 }] }],
  ["healthPath", "/ok", { healthChecks: [{ path: "/", delay: 1 }] }, { healthChecks: [{ path: "/ok", delay: 1 }] }],
  [
    "containerPorts",
    "80, 8080",
    { container: { docker: { image: "n" } } },
    {
      container: {
        docker: { image: "n" },
        portMappings: [
          { hostPort: 0, containerPort: 80 },
          { hostPort: 0, containerPort: 8080 },
        ],
      },
      networks: [{ mode: "container/bridge" }],
    },
  ],
])("%s = %j changes only that field of the JSON", (key, typed, before, after) => {
  expect(write(before, key, typed)).toEqual(after);
});

test("a new app that joins a network gets no host ports", () => {
  const field = (key: string) => fieldsOf(newAppForm.partsOf({})).find((one) => one.key === key)!;
  expect(field("networks").write(field("containerPorts").write({}, "80"), "@team")).toEqual({
    networks: [{ mode: "container", name: "@team" }],
    container: { portMappings: [{ containerPort: 80 }] },
  });
});

test("reads back what the form wrote, and keeps a secret when another variable is edited", () => {
  const env = { TOKEN: { secret: "token" }, A: "1" };
  const shown = fields.get("env")!.read({ env });
  expect(shown).toBe('TOKEN={"secret":"token"}\nA=1');
  expect(write({ env }, "env", `${shown}\nB=2`)).toEqual({ env: { ...env, B: "2" } });
});

test("shows a secret by name and keeps its entry", () => {
  const app = { env: { TOKEN: { secret: "t" } }, secrets: { t: { source: "shop/token" } } };
  expect(fields.get("env")!.read(app)).toBe("TOKEN=secret:shop/token");
  expect(write(app, "env", "TOKEN=secret:shop/token\nB=2")).toEqual({ ...app, env: { ...app.env, B: "2" } });
});

test("shows a schema error next to its field", () => {
  const details = [
    { path: "/cpus", errors: ["too small"] },
    { path: "/constraints(0)", errors: ["no operator"] },
    { path: "/fetch(0)/uri", errors: ["empty"] },
  ];
  expect(errorsByField([...fields.values()], details)).toEqual({
    fields: new Map([
      ["/cpus", "too small"],
      ["/constraints", "no operator"],
    ]),
    others: ["/fetch(0)/uri: empty"],
  });
});

test("shows an error of an autoscaling setting next to that setting", () => {
  const details = ["/autoscale", "/autoscale/maxInstances"].map((path) => ({ path, errors: ["invalid"] }));
  const errors = errorsByField(fieldsOf(appForm.partsOf({ autoscale: {} })), details);
  expect([...errors.fields.keys()]).toEqual(["/autoscale", "/autoscale/maxInstances"]);
});

test("editing the form keeps the fields for load balancing", () => {
  const kept = {
    expose: [{ host: "shop.localhost" }],
    drainSeconds: 5,
    upgradeStrategy: { canary: { instances: 1, weight: 10 } },
  };
  const container = { docker: { image: "nginx" }, portMappings: [{ containerPort: 80, clusterPort: 80 }] };
  const app: Draft = { ...kept, container };
  const rewritten = [...fields.values()].reduce((draft, field) => field.write(draft, field.read(draft)), app);
  expect(write(rewritten, "containerPorts", "81")).toMatchObject({
    ...kept,
    container: { portMappings: [{ containerPort: 81, clusterPort: 80 }] },
  });
});
