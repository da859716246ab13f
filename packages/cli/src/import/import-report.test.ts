import { takeOver } from "@mesolite/marathon";
import { expect, test } from "vitest";
import { appFields, type Field, OldMarathon } from "../../../marathon/test/old-marathon.ts";
import { importReport } from "./import-report.ts";

const versionMs = Date.UTC(2020, 0, 1, 8);

test("the import report lists counts, then warnings, then blocking problems", () => {
  const old = new OldMarathon("1.9", "8d1c-0000");
  const host: Field = [34, [[1, 1]]];
  const app = (id: string) => ({ id, versionMs, fields: appFields(id, versionMs, [host]) });
  old.root(versionMs, [app("/shop/web"), app("/shop/pay")]);
  for (const appId of ["/shop/web", "/shop/pay"]) old.task({ appId, versionMs });
  const takeover = takeOver(old.nodes, { role: "*" });
  if (!takeover.ok) throw new Error(takeover.error);
  const warnings = [
    { kind: "lacks", about: "/shop/pay", text: "/env/KEY: there is no such secret" },
    { kind: "ends", about: "/batch", text: "1 task whose app is not migrated" },
    { kind: "lost", about: "/batch", text: "cannot read the app definition:\nmissing" },
  ] as const;
  const blockers = ["a Marathon is still running at 10.0.0.1:8080"];
  const found = { takeover: { ...takeover.value, warnings }, blockers };
  expect(importReport("zk://10.0.0.1:2181/marathon", found)).toBe(
    `zk://10.0.0.1:2181/marathon contains the state of Marathon 1.9 (storage 19.300.0)
  framework     8d1c-0000
  apps          2
  pods          0
  groups        1
  versions      2
  instances     2, 2 of them running
  deployments   0 in progress
  last failures 0

Tasks that would be killed
  /batch: 1 task whose app is not migrated

Tasks that keep running, but would lose settings on restart
  /shop/pay: /env/KEY: there is no such secret

Not imported
  /batch: cannot read the app definition: missing

Problems that block the import
  a Marathon is still running at 10.0.0.1:8080
`,
  );
});
