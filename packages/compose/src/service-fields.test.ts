import { expect, test } from "vitest";
import { converted } from "../test/compose.ts";
import type { DeployedApp } from "./load-project.ts";

/** Converts the services s0, s1 and so on. @param deployed the fields of the first ones in the cluster */
function convert(services: readonly string[], ...deployed: object[]) {
  const common = { labels: {}, container: { docker: { image: "a" }, volumes: [] } };
  const apps = new Map(
    deployed.map((app, i) => [`/shop/s${i}`, { id: `/shop/s${i}`, ...common, ...app } as unknown as DeployedApp]),
  );
  const text = `services:\n${services.map((keys, i) => `  s${i}: { image: a, ${keys} }`).join("\n")}`;
  const { project, problems } = converted(text, {
    network: {},
    cluster: { apps, volumes: [], images: new Map() },
  });
  return { apps: project?.group.apps ?? [], problems: problems.join() };
}

test.each([
  [10, 0.1, 128],
  [20, 0.05, 96],
  [120, 0.01, 32],
])("a new one of %i services reserves %d CPUs and %i MiB, and deployed ones keep their request", (count, cpus, mem) => {
  const deployed = [
    { cpus: 0.1, mem: 128 },
    { cpus: 0.02, mem: 64 },
  ];
  expect(convert(Array<string>(count).fill(""), ...deployed).apps.slice(0, 3)).toMatchObject([...deployed, { cpus, mem }]);
});

test("a service that an earlier release deployed without its GPUs does not start to wait for them", () => {
  const pinned = { container: { docker: { image: "a@sha256:1" }, volumes: [] } };
  const {
    apps: [first],
    problems,
  } = convert(["gpus: all"], {});
  const later = convert(["gpus: all", "gpus: all", "gpus: all"], { ...first, ...pinned }, pinned).apps;
  expect([first, ...later].map((app) => app?.["gpus"])).toEqual([undefined, undefined, 1, 1]);
  expect(problems).toContain("set x-mesolite.gpus");
});

test.each([
  ["--pass a&b", ["--pass", "a&b"], ["--pass", "a"]],
  ['"\\d+"', ["\\d+"], ["d+"]],
])("the deployed command %s keeps its arguments", (text, args, ofCompose) => {
  const { apps, problems } = convert([`command: '${text}'`, `command: '${text}'`], { args }, { args: ["other"] });
  expect(apps).toMatchObject([{ args }, { args: ofCompose }]);
  expect(problems).toContain("keeps its deployed arguments");
});

test("a migration stays one while its deployed dependant is in an inactive profile", () => {
  const services = ["profiles: [x], depends_on: { s1: { condition: service_completed_successfully } }", ""];
  expect([convert(services, {}), convert(services)].map(({ apps }) => apps[0]?.["lifecycle"])).toEqual(["once", "untilDone"]);
});

test("failure_action names the setting that rolls back, unless the service has it", () => {
  const keys = "deploy: { update_config: { order: start-first, failure_action: rollback } }";
  expect(convert([keys]).problems).toContain("deadlineSeconds");
  expect(convert([`${keys}, x-mesolite: { upgradeStrategy: { deadlineSeconds: 60 } }`]).problems).toBe("");
});
