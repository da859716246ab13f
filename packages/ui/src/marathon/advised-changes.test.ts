import { expect, test } from "vitest";
import { changesOf } from "./advised-changes.ts";

const app = {
  id: "/x",
  cpus: 1,
  mem: 4096,
  instances: 6,
  constraints: [
    ["rack", "IS", "r7"],
    ["zone", "UNIQUE"],
  ],
  acceptedResourceRoles: ["ops"],
  labels: { a: "1" },
};

test.each([
  [{ mem: 3584 }, [{ kind: "amount", field: "mem", from: 4096, to: 3584 }]],
  [{ instances: 4 }, [{ kind: "instances", from: 6, to: 4 }]],
  [{ networkBandwidth: 10 }, [{ kind: "amount", field: "networkBandwidth", from: 0, to: 10 }]],
  [
    {
      constraints: [
        ["zone", "UNIQUE"],
        ["rack", "IS", "r1"],
      ],
    },
    [{ kind: "constraint", from: "rack IS r7", to: "rack IS r1" }],
  ],
  [{ constraints: [["rack", "IS", "r7"]] }, [{ kind: "constraint", from: "zone UNIQUE", to: undefined }]],
  [
    { constraints: [...app.constraints, ["@region", "IS", "east"]] },
    [{ kind: "constraint", from: undefined, to: "@region IS east" }],
  ],
  [{ acceptedResourceRoles: ["ops", "*"] }, [{ kind: "role", to: "*" }]],
  [{ role: "web" }, [{ kind: "role", to: "web" }]],
  [{ labels: { a: "1", b: "2" } }, [{ kind: "label", text: "b=2" }]],
])("%j changes %j", (patch, changes) => {
  expect(changesOf(app, { kind: "change", patch, host: "a" })).toEqual(changes);
});
