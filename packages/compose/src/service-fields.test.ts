import { expect, test } from "vitest";
import { converted } from "../test/compose.ts";

/** Converts the services s0, s1 and so on. */
function convert(services: readonly string[]) {
  const text = `services:\n${services.map((keys, i) => `  s${i}: { image: a, ${keys} }`).join("\n")}`;
  const { project, problems } = converted(text, { network: {} });
  return { apps: project?.group.apps ?? [], problems: problems.join() };
}

test.each([
  ["--pass a&b", ["--pass", "a"]],
  ['"\\d+"', ["d+"]],
])("the command %s is split as in Compose", (text, args) => {
  expect(convert([`command: '${text}'`]).apps).toMatchObject([{ args }]);
});

test("a migration stays one while its dependant is in an inactive profile", () => {
  const services = ["profiles: [x], depends_on: { s1: { condition: service_completed_successfully } }", ""];
  expect(convert(services).apps).toMatchObject([{ lifecycle: "once" }]);
});

test("failure_action names the setting that rolls back, unless the service has it", () => {
  const keys = "deploy: { update_config: { order: start-first, failure_action: rollback } }";
  expect(convert([keys]).problems).toContain("deadlineSeconds");
  expect(convert([`${keys}, x-mesolite: { upgradeStrategy: { deadlineSeconds: 60 } }`]).problems).toBe("");
});
