import { expect, test } from "vitest";
import { machineView } from "../../test/machine-view.ts";
import { leasedTask, machineNetwork } from "../../test/network-fixtures.ts";

const [web, cache, blog, vacant, unknown] = ["10.89.1.3", "10.89.1.4", "10.89.2.3", "10.89.1.9", "10.89.2.9"];

test.each([
  [web, cache, "sharedNetwork", "sharedNetwork"],
  [blog, web, "noSharedNetwork", "isolationOff"],
  [cache, blog, "noSharedNetwork", "internal"],
  [unknown, web, "unknownSource", "isolationOff"],
  [web, vacant, "unknownDestination", "unknownDestination"],
  ["10.89.2.1", web, "hostProcess", "isolationOff"],
  ["10.89.2.2", cache, "daemon", "daemon"],
  ["10.0.0.9", web, "unknownSource", "unknownSource"],
])("from %s to %s: %s with isolation, and %s without", (from, to, ...expected) => {
  const reasons = [true, false].map((isolation) => {
    const view = machineView(machineNetwork(1, { isolation }));
    view.subscribe([1, 2], [leasedTask({ endpointId: "blog", address: blog, networks: ["/blog"] }, 2)]);
    view.grant("web");
    view.grant("cache", ["/shop"], { isInternal: true });
    return view.access(from, to).reason;
  });
  expect(reasons).toEqual(expected);
});
