import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { openLab } from "../../test/lab.ts";

test.each(["SSL_CERT_FILE", "NODE_EXTRA_CA_CERTS"])("trusts the CA in %s", (variable) => {
  const lab = openLab();
  const script = `console.log((await import("${import.meta.dirname}/trusted-certificates.ts")).machineCertificates().join(""))`;
  const trustedWith = (env) => execFileSync(process.execPath, ["-e", script], { env, encoding: "utf8" }).replaceAll(/\s/g, "");
  const own = lab.authority.certificate;
  expect(trustedWith({})).not.toContain(own.replaceAll(/\s/g, ""));
  expect(trustedWith({ [variable]: lab.write("own.pem", own) })).toContain(own.replaceAll(/\s/g, ""));
});
