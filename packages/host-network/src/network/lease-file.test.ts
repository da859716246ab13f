import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { tempDir } from "../../test/network-fixtures.ts";
import { LeaseFile } from "./lease-file.ts";

test("the newest undamaged copy is read", async () => {
  const dir = tempDir();
  const file = new LeaseFile(dir);
  await file.write({ released: [] });
  const outdated = readFileSync(`${dir}/leases`);
  await file.write({ released: ["10.89.1.3"] });
  const altered = readFileSync(`${dir}/leases`, "utf8").replace("1.3", "1.4");
  for (const content of [outdated, "", altered]) {
    writeFileSync(`${dir}/leases`, content);
    expect(await new LeaseFile(dir).read()).toMatchObject({ released: ["10.89.1.3"] });
  }
  writeFileSync(`${dir}/leases.copy`, altered);
  expect(await new LeaseFile(dir).read()).toBeUndefined();
  expect((await new LeaseFile(`${dir}/leases`).write({})).error).toContain("cannot save the leases");
});
