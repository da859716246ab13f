import { X509Certificate } from "node:crypto";
import type { ClusterState } from "@mesolite/membership";
import { makeCa } from "@mesolite/net/make-certificates";
import { expect, test } from "vitest";
import { verifiersOf } from "../machine/passwords.ts";
import { frameworkAccount } from "./framework-account.ts";
import { issueFrameworkCertificate } from "./framework-certificate.ts";
import { frameworkSecret, newPassword } from "./framework-secret.ts";

const user = (name: string, role: string, ...groups: string[]): object => ({ name, role, groups, runAs: ["nobody"] });
const state = {
  users: [
    user("admin", "admin"),
    user("vera", "viewer"),
    user("etl", "deployer", "/data"),
    user("both", "deployer", "/data", "/web"),
    user("part", "deployer", "/data/part"),
  ],
  teams: [{ name: "data" }, { name: "web" }],
} as unknown as ClusterState;
const teamOf = (principal: string, request = {}): string | undefined =>
  frameworkAccount(state, { principal, role: principal === "admin" ? "admin" : "deployer" }, request).team;

test("the team is the account's only one, or the one that is named", () => {
  expect([teamOf("etl"), teamOf("both", { team: "web" }), teamOf("admin", { user: "etl" }), teamOf("admin")]).toEqual([
    "data",
    "web",
    "data",
    undefined,
  ]);
});

test.for([
  ["etl", { team: "web" }, "only for these teams: data"],
  ["etl", { user: "both" }, "Only an administrator"],
  ["both", {}, "Name one with --team"],
  ["part", {}, "may not run frameworks"],
  ["vera", { team: "data" }, "may not run frameworks"],
  ["marathon", {}, "is not a user account"],
  ["admin", { team: "typo" }, "does not exist"],
] as const)("%s is refused %j", ([principal, request, message]) => {
  expect(() => teamOf(principal, request)).toThrow(message);
});

test.for(["framework", "deployer"])("the secret of a %s needs the root key, and changes with the password", (role) => {
  const keys = { rootKey: btoa("root key") };
  const [first, second] = [newPassword(keys, role), newPassword(keys, role)];
  const stored = ({ password, passwordSalt }: typeof first) => ({ ...verifiersOf(password), passwordSalt });
  const secret = frameworkSecret(keys, stored(first));
  expect(frameworkSecret(keys, { ...stored(second), passwordSalt: first.passwordSalt })).not.toBe(secret);
  expect(secret === first.password).toBe(role === "framework");
  expect([frameworkSecret(keys, stored(second)), frameworkSecret({ rootKey: btoa("other") }, stored(first))]).not.toContain(
    secret,
  );
});

test("a framework's certificate names no real host", async () => {
  const ca = makeCa({ name: "CA", from: new Date(0), until: new Date("2049-01-01"), keyType: "ec" });
  const { subject, subjectAltName } = new X509Certificate((await issueFrameworkCertificate(ca)).certificate);
  expect([subject, subjectAltName]).toEqual(["OU=mesolite-frameworks\nCN=framework.invalid", "DNS:framework.invalid"]);
});
