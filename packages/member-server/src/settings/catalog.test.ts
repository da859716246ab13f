import { flag } from "@mesolite/runtime";
import { expect, it } from "vitest";
import { Catalog } from "./catalog.ts";
import { isSecret } from "./key-rules.ts";
import { effectiveFlags, valuesOfFlags } from "./machine-flags.ts";

it("has Marathon's flags for the backup repository as backup.*", () => {
  const rows = ["backup_location", "backup_repository"].map((name) => flag(name, "string", undefined, "Help"));
  const catalog = new Catalog([{ name: "marathon", flags: rows }]);
  const flags = { marathon: ["--backup_repository=/a", "--backup_location=/b"] };
  const values = { "backup.repository": "/a", "marathon.backup_location": "/b" };
  expect(valuesOfFlags(catalog, flags)).toEqual(values);
  expect(effectiveFlags(catalog, { flags: {} }, { values, overrides: {} })).toEqual(flags);
  expect(isSecret("backup.repository", "sftp://me@nas:2222//srv")).toBe(false);
  expect(catalog.resolve("marathon.backup_repository")).toEqual({ ok: true, value: "backup.repository" });
  expect(
    [
      "passphrase",
      "s3_access_key",
      "s3_secret_key",
      "ssh_key",
      "rest_password",
      "prune_rest_password",
      "prune_s3_secret_key",
    ].filter((name) => !isSecret(`backup.${name}`, "x")),
  ).toEqual([]);
});

it("the credentials of the DNS provider are secret", () => {
  expect(isSecret("marathon.acme_dns_environment", "A=b")).toBe(true);
});
