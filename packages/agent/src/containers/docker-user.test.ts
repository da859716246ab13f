import { confinedLabel, containerUserLabel } from "@mesolite/base";
import type { Label } from "@mesolite/wire";
import { expect, test } from "vitest";
import { dockerSpec } from "./docker-spec.ts";

function parametersWith(confined: Label): unknown {
  const labels = { labels: [confined, { key: containerUserLabel, value: "" }] };
  const spec = dockerSpec({ labels }, { type: "DOCKER", docker: { image: "web" } }, { sharedDir: undefined, around: undefined });
  return spec.ok && spec.value.parameters.map(({ key, value }) => `${key}=${value}`);
}

test("a container that runs as its image's user loses the capabilities that reach the agent", () => {
  expect(parametersWith({ key: confinedLabel })).toEqual(["user=", "cap-drop=MKNOD", "cap-drop=NET_RAW", "cap-drop=SETFCAP"]);
});

test("the labels of an app, which always have a value, cannot select the user", () => {
  expect(parametersWith({ key: confinedLabel, value: "" })).toEqual([]);
});
