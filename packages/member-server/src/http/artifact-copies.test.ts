import { Readable } from "node:stream";
import type { Machine } from "@mesolite/api";
import { MarathonClient } from "@mesolite/client";
import { expect, test } from "vitest";
import { requireOtherCopies } from "./artifact-copies.ts";

function check(status: number, onlyCopies: number): Promise<void> {
  const text = JSON.stringify({ replicas: [{ address: "127.0.0.2:8443", onlyCopies }] });
  const transport = async () => ({ status, headers: {}, body: Readable.from([Buffer.from(text)]) });
  const machine = { name: "m2", ip: "127.0.0.2", ports: { marathon: 8443 } as Machine["ports"] };
  return requireOtherCopies(new MarathonClient({ url: "http://marathon", transport }), machine, 50);
}

test("only a known last copy blocks the removal of a master", async () => {
  await expect(check(200, 2)).rejects.toThrow("m2 has the only copy of 2 artifacts");
  for (const status of [200, 405, 503]) await expect(check(status, 0)).resolves.toBeUndefined();
});
