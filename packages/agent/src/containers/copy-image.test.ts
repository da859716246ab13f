import { expect, test } from "vitest";
import { type ContainerSpec, type ContainerVolume, copyImageLabel } from "@mesolite/base";
import { withCopyImage } from "./copy-image.ts";

const specOf = (volumes: readonly ContainerVolume[], mounts: readonly ContainerVolume[] = []) =>
  ({ volumes, docker: { volumes: mounts } }) as ContainerSpec;
const labelled = (value: string) => ({ labels: { labels: [{ key: copyImageLabel, value }] } });
const data = { containerPath: "data", hostPath: "/v/1", readOnly: false, isPersistent: true };

test.each([
  ['{"data":true}', true],
  ['{"data":false}', false],
  ['{"other":true}', undefined],
  ['{"data":"yes"}', undefined],
  ["{", undefined],
])("the label %s sets copyImage to %s, in a task and in a task group", (value, expected) => {
  expect(withCopyImage(specOf([data]), labelled(value)).volumes[0]?.copyImage).toBe(expected);
  const member = specOf([], [{ containerPath: "/d", hostPath: "/v/1", persistentRoot: "/v/1", readOnly: false }]);
  expect(withCopyImage(member, labelled(value), specOf([data])).docker?.volumes[0]?.copyImage).toBe(expected);
});
