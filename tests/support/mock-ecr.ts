// Amazon ECR on loopback: the API that issues passwords, and the check of a password that its registry makes.
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { onTestFinished, vi } from "vitest";

export const ecrHost = "123456789012.dkr.ecr.eu-west-1.amazonaws.com";
export const accessKey = { username: "AKIAEXAMPLE", password: "secret/key" };

/** Redirects this process's requests for passwords to the mock. curl verifies their signatures, by signing the same request. */
export async function startMockEcr(): Promise<{ readonly passwords: Set<string> }> {
  const passwords = new Set<string>();
  const isSigned = async ({ headers }: IncomingMessage, body: string): Promise<boolean> => {
    const names = /SignedHeaders=([^,]*)/.exec(headers.authorization ?? "")?.[1]?.split(";") ?? [];
    const given = names.filter((name) => name !== "host").map((name) => `-H${name}: ${String(headers[name])}`);
    const signing = ["--aws-sigv4", "aws:amz:eu-west-1:ecr", "--user", `${accessKey.username}:${accessKey.password}`];
    const curl = spawn("curl", ["-s", "--noproxy", "*", ...signing, ...given, "-d", body, url]);
    return (await text(curl.stdout)) === headers.authorization;
  };
  const respond = async (request: IncomingMessage): Promise<[number, string]> => {
    if (request.headers["user-agent"]?.startsWith("curl")) return [200, request.headers.authorization ?? ""];
    const isCall = request.headers["x-amz-target"] === "AmazonEC2ContainerRegistry_V20150921.GetAuthorizationToken";
    if (!isCall || !(await isSigned(request, await text(request))))
      return [400, JSON.stringify({ __type: "InvalidSignatureException", message: "The signature does not match" })];
    const password = randomUUID();
    passwords.add(password);
    return [200, JSON.stringify({ authorizationData: [{ authorizationToken: btoa(`AWS:${password}`) }] })];
  };
  const server = createServer((request, response) => {
    void respond(request).then(([status, body]) => response.writeHead(status).end(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  vi.stubEnv("AWS_ENDPOINT_URL_ECR", url).stubEnv("no_proxy", "127.0.0.1");
  onTestFinished(() => {
    vi.unstubAllEnvs();
    server.close().closeAllConnections();
  });
  return { passwords };
}
