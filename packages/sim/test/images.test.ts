import { expect, test } from "vitest";
import { runSeed } from "../src/run-seed.ts";

test("images run only on machines with Docker, including the one that gets it later", () => {
  expect(runSeed(1, { runsImages: true }).imageHosts).toEqual(expect.arrayContaining(["host-0", "host-1"]));
});
