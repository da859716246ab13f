import { expect, test } from "vitest";
import type { Offer_Operation, Secret, TaskInfo } from "./gen/index.ts";
import { withOperationSecrets } from "./secrets.ts";

const secret: Secret = { type: "REFERENCE", reference: { name: "db" } };
const command = {
  value: "true",
  environment: {
    variables: [
      { name: "A", value: "1" },
      { name: "B", type: "SECRET", secret },
    ],
  },
} as const;
const container = {
  type: "MESOS",
  volumes: [{ mode: "RO", container_path: "file", source: { type: "SECRET", secret } }],
  mesos: { image: { type: "DOCKER", docker: { name: "web", config: secret } } },
} as const;
const executor = { executor_id: { value: "e" }, command, container };
const plain = { name: "t", task_id: { value: "t" }, agent_id: { value: "a" } };
const task: TaskInfo = {
  ...plain,
  command,
  container,
  executor,
  health_check: { type: "COMMAND", command },
  check: { type: "COMMAND", command: { command } },
};

test("finds all secrets in a launch", () => {
  const operations: readonly Offer_Operation[] = [
    { type: "LAUNCH", launch: { task_infos: [plain, task] } },
    { type: "LAUNCH_GROUP", launch_group: { executor, task_group: { tasks: [task] } } },
  ];
  const names: string[] = [];
  const changed = withOperationSecrets(operations, (one) => {
    names.push(one.reference?.name ?? "");
    return { type: "VALUE" };
  });
  expect(names).toHaveLength(8 + 3 + 8);
  expect(JSON.stringify(changed)).not.toContain("db");
  expect(changed[0]?.launch?.task_infos?.[0]).toBe(plain);
});

test("returns the same object if there are no secrets", () => {
  const operations: readonly Offer_Operation[] = [{ type: "LAUNCH", launch: { task_infos: [plain] } }, { type: "RESERVE" }];
  expect(withOperationSecrets(operations, () => ({}))).toBe(operations);
});
