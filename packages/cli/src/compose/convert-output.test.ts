import { expect, test } from "vitest";
import { readCompose } from "./read-compose.ts";

test.each([
  ["bridge", "./stat-secret.ts", "secret"],
  ["bridge", "../files", "files"],
  ["cluster", "./stat-secret.ts", "files"],
] as const)("for the %s network, convert mounts %s as %s", async (target, path, field) => {
  const text = `services: { web: { image: a, volumes: ["${path}:/etc/a:ro"] } }`;
  const [read] = await readCompose([{ files: [{ file: `${import.meta.dirname}/compose.yaml`, text }] }], {}, target);
  expect(read?.project.group.apps[0]).toHaveProperty(`container.volumes.0.${field}`);
});
