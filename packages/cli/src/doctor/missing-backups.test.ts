import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { backupWarnings } from "./missing-backups.ts";

test.each([
  [{ hasRepository: false, volumes: [{}] }, /no volume is backed up/],
  [{ hasRepository: false, volumes: [] }, /^$/],
  [{ hasRepository: true, volumes: [{}], warnings: ["1 volume has no recent backup"] }, /^Warning: 1 volume/],
])("reports %j", async (body, text) => {
  const marathon = await serve((_request, response) => response.end(JSON.stringify({ backups: [], ...body })));
  expect(await backupWarnings(marathon)).toMatch(text);
});
