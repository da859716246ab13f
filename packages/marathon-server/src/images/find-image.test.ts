import { expect, test } from "vitest";
import type { ImageReport } from "@mesolite/base";
import { findImage, type ImageAgent } from "./find-image.ts";

/** @param agents for each agent: its result without a pull, its result with one, and "used" if it runs the app */
async function search(agents: readonly string[], options: object): Promise<object> {
  const pulls: string[] = [];
  const fakes = agents.map((text, i): ImageAgent => {
    const [host, [local, pulled, used]] = [`m${i + 1}`, text.split(" ")];
    const ask: ImageAgent["ask"] = async (pull) => {
      if (pull !== "never") pulls.push(host);
      return {
        state: pull === "never" ? local : pulled,
        message: "no",
        image: { id: host, volumes: [], ports: [] },
      } as ImageReport;
    };
    return { host, isInUse: used !== undefined, ask };
  });
  return { ...(await findImage(fakes.toReversed(), { forcesPull: false, locates: false, ...options })), pulls };
}

test.each<[string[], object, object]>([
  [["missing", "failed", "found"], {}, { image: { id: "m3" }, pulls: [] }],
  [["found", "found - used"], {}, { image: { id: "m2" } }],
  [["failed", "missing found", "missing"], {}, { state: "found", pulls: ["m2"] }],
  [["missing pending", "missing"], {}, { state: "pending", pulls: ["m1"] }],
  [["missing failed", "pending"], {}, { state: "pending" }],
  [["missing failed"], {}, { state: "failed", message: "on m1: no" }],
  [["found", "failed - used"], {}, { state: "failed", message: "on m2: no" }],
  [["found found"], { forcesPull: true }, { state: "found", pulls: ["m1"] }],
  [["missing failed", "found"], { locates: true }, { state: "found", onlyOn: ["m2"] }],
  [[], {}, { state: "failed" }],
])("the agents %j with %j give %j", async (agents, options, expected) => {
  expect(await search(agents, options)).toMatchObject(expected);
});
