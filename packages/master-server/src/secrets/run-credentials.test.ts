import { basicAuthorization, decide } from "@mesolite/http-api";
import { expect, test } from "vitest";
import { RunCredentials } from "./run-credentials.ts";

const masterWith = (secret: string) =>
  new RunCredentials({
    credentials: () => new Map([["marathon", secret]]),
    frameworkOf: () => ({ name: "marathon", user: "", principal: "marathon" }),
    masterUrls: () => ["https://a:5050"],
    caFile: undefined,
  });

function issue(): { principal: string; secret: string } {
  const task = {
    task_id: { value: "t:1" },
    command: {},
    resources: [{ allocation_info: { role: "data" } }],
    run: { registers_framework: true },
  };
  const { call } = masterWith("key").issue({
    kind: "schedulerCall",
    call: { accept: { operations: [{ launch: { task_infos: [task] } }] } },
  });
  const { variables } = call.accept.operations[0].launch.task_infos[0].command.environment;
  const named = (wanted: string) => variables.find(({ name }) => name === `MESOLITE_${wanted}`);
  return { principal: named("PRINCIPAL").value, secret: String(named("SECRET").secret.value.data) };
}

test("every master of the cluster accepts a task's credential, unchanged and only from schedulers", () => {
  const own = issue();
  const logIn = (login: typeof own, key = "key", realm = "scheduler") => masterWith(key).logIn(basicAuthorization(login), realm);
  expect([logIn(own), logIn(own, "key", "readonly")]).toEqual([{ principal: own.principal }, undefined]);
  const changed = ["data", "marathon", "t%3A1"].map((part) => ({ ...own, principal: own.principal.replace(part, "x") }));
  for (const entry of [logIn(own, "other"), logIn({ ...own, secret: "" }), ...changed.map((one) => logIn(one))])
    expect(entry).toEqual({ refusal: expect.objectContaining({ status: 401 }) });
});

test("the credential reaches only the task's role, even if the rules allow everything else", () => {
  const may = (action: string, object: string) =>
    decide({ permissive: true, rules: {} }, { ...issue(), action, object }).isAllowed;
  expect(["data", "data/spark", "database", "*"].filter((role) => may("register_frameworks", role))).toEqual([
    "data",
    "data/spark",
  ]);
  expect(may("teardown_frameworks", "marathon")).toBe(false);
});
