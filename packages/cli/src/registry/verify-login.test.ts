import { expect, onTestFinished, test, vi } from "vitest";
import { startForwardProxy } from "../../../../tests/support/forward-proxy.ts";
import { accessKey, ecrHost, startMockEcr } from "../../../../tests/support/mock-ecr.ts";
import { serve } from "../../test/serve.ts";
import { verifyLogin } from "./verify-login.ts";

test.each([
  ['Basic realm="r"', "/v2/", ["accepted", "rejected"]],
  ['Bearer realm="http://HOST/token",service="s"', "/token?service=s&account=ann", ["accepted", "rejected"]],
  ['Bearer realm="nonsense"', "/v2/", ["unknown", "unknown"]],
])("a registry with the challenge %s", async (challenge, path, kinds) => {
  const address = await serve(({ url, headers }, response) => {
    const isValid = url === path && headers.authorization === `Basic ${btoa("ann:right")}`;
    response.writeHead(isValid ? 200 : 401, { "WWW-Authenticate": challenge.replace("HOST", headers.host!) }).end();
  });
  const verdicts = await Promise.all(["right", "wrong"].map((password) => verifyLogin(new URL(address).host, "ann", password)));
  expect(verdicts.map(({ kind }) => kind)).toEqual(kinds);
});

test("the check goes through https_proxy", async () => {
  const proxy = await startForwardProxy();
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("https_proxy", proxy.url).stubEnv("no_proxy", "none.test");
  expect(await verifyLogin("registry.invalid", "ann", "right")).toEqual({
    kind: "unknown",
    reason: expect.stringContaining("403"),
  });
  expect([...proxy.targets]).toEqual(["registry.invalid:443"]);
});

test("an access key for ECR is checked with AWS", async () => {
  await startMockEcr();
  const verdicts = [accessKey.password, "wrong"].map((password) => verifyLogin(ecrHost, accessKey.username, password));
  expect(await Promise.all(verdicts)).toEqual([
    { kind: "accepted" },
    { kind: "rejected", reason: "The signature does not match" },
  ]);
});
