import { expect, test } from "vitest";
import { searchDomainsOf } from "./resolv-conf.ts";

test("a container in a project keeps the machine's search domains, unless it sets its own", () => {
  const project = "shop.mesolite.internal";
  expect(searchDomainsOf([project], ["corp.example"])).toEqual([project, "corp.example"]);
  expect(searchDomainsOf([project, "lab.example"], ["corp.example"])).toEqual([project, "lab.example"]);
});
