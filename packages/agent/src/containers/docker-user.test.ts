import { confinedLabel, containerUserLabel, noNewPrivilegesLabel } from "@mesolite/base";
import type { Label } from "@mesolite/wire";
import { expect, test } from "vitest";
import { dockerSpec } from "./docker-spec.ts";

function parametersWith(confined: Label, ...added: string[]): unknown {
  const labels = { labels: [confined, { key: noNewPrivilegesLabel, value: "true" }, { key: containerUserLabel, value: "" }] };
  const parameters = added.map((value) => ({ key: "cap-add", value }));
  const spec = dockerSpec(
    { labels },
    { type: "DOCKER", docker: { image: "web", parameters } },
    { sharedDir: undefined, around: undefined },
  );
  return spec.ok && [...spec.value.parameters.map(({ key, value }) => `${key}=${value}`), spec.value.limitsRawSockets];
}

test("a container that runs as its image's user keeps setuid programs, and loses the capabilities that reach the agent", () => {
  expect(parametersWith({ key: confinedLabel })).toEqual(["user=", "cap-drop=MKNOD", "cap-drop=SETFCAP", true]);
  expect(parametersWith({ key: confinedLabel }, "cap_mknod", "NET_RAW")).toEqual([
    "cap-add=cap_mknod",
    "cap-add=NET_RAW",
    "user=",
    "cap-drop=SETFCAP",
    undefined,
  ]);
});

test("the labels of an app, which always have a value, cannot select the user", () => {
  expect(parametersWith({ key: confinedLabel, value: "" })).toEqual(["security-opt=no-new-privileges", undefined]);
});
