// The check before each backup. The slow tests beside this one cover the other faults and the repair.
import { execFileSync } from "node:child_process";
import { expect, onTestFinished, test } from "vitest";
import { checkRunner, findLostFiles, runRestic } from "../../packages/service/src/index.ts";
import { need } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";

test("missing and truncated packs are found", async (context) => {
  need(context, "restic");
  const { path, remove } = scratchDir("repository");
  onTestFinished(remove);
  const repository = { location: path, passphrase: "p", environment: {} };
  await runRestic(repository, ["init"]);
  await runRestic(repository, ["backup", "--stdin"], { input: "data" });
  execFileSync("sh", ["-ec", "set data/*/*; rm -f $1 $2; echo > $2"], { cwd: path });
  expect([...(await findLostFiles(checkRunner(repository))).values()].sort()).toEqual(["missing", "truncated"]);
});
