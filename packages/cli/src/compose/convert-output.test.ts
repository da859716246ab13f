import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { keepPins } from "./keep-pins.ts";
import { readCompose } from "./read-compose.ts";

test.each([
  ["bridge", "./keep-pins.ts", "secret"],
  ["bridge", "../files", "files"],
  ["cluster", "./keep-pins.ts", "files"],
] as const)("for the %s network, convert mounts %s as %s", async (target, path, field) => {
  const text = `services: { web: { image: a, volumes: ["${path}:/etc/a:ro"] } }`;
  const [read] = await readCompose([{ files: [{ file: `${import.meta.dirname}/compose.yaml`, text }] }], {}, target);
  expect(read?.project.group.apps[0]).toHaveProperty(`container.volumes.0.${field}`);
});

const group = (image: string, labels = {}, forcePullImage = false) => ({
  id: "/shop",
  apps: [
    { id: "/shop/web", labels: { MESOLITE_COMPOSE_SERVICE: "web", ...labels }, container: { docker: { image, forcePullImage } } },
  ],
});

test.each([
  ["digest", group("a:1@sha256:1")],
  ["image ID", group("a:1", { MESOLITE_IMAGE_ID: "sha256:1" })],
])("the output of convert keeps a deployed %s, unless it asks for another image", async (_, deployed) => {
  const marathon = await serve((_request, response) => void response.end(JSON.stringify(deployed)));
  const sent = async (given: object) => JSON.parse(await keepPins(JSON.stringify(given), marathon));
  expect(await sent(group("a:1"))).toEqual(deployed);
  for (const other of [group("a:2"), group("a"), group("a:1", {}, true), { id: "/shop", apps: [null, 1] }])
    expect(await sent(other)).toEqual(other);
});
