import { expect, test } from "vitest";
import { oneOffJob } from "./one-off-job.ts";

test("names the job after the group and the program, and converts units", () => {
  expect(oneOffJob(["./bin/Train_All.py"], "/data/ml", { mem: "1.5G", timeLimit: "2h", ranks: "3" })).toMatchObject({
    id: expect.stringMatching(/^data\.ml\.train-all-py-[\da-f]{8}$/),
    timeLimitSeconds: 7_200,
    parallelism: 3,
    gang: true,
    run: { mem: 1_536 },
  });
});

test.each([
  ["host", { mode: "host" }],
  ["bridge", { mode: "container/bridge" }],
  ["/shop/back", { mode: "container", name: "/shop/back" }],
])("joins the network %s", (name, network) => {
  expect(oneOffJob([], "/", { image: "a", network: [name] }).run.networks).toEqual([network]);
});

test.each([
  ["--cpus", { cpus: "two" }],
  ["--mem", { mem: "4 GBs" }],
  ["--network", { network: ["bridge"] }],
  ["--ranks", { ranks: "0" }],
  ["--time-limit", { timeLimit: "10" }],
  ["--env", { env: ["=x"] }],
])("names %s if its value is invalid", (option, options) => {
  expect(() => oneOffJob(["true"], "/", options)).toThrow(`${option} must be`);
});
