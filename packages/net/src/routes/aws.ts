/** Requests to Amazon Web Services. */
import { createHmac, hash } from "node:crypto";
import { ecrRegistryOf, err, errorMessage, ok, oneLine, type Result } from "@mesolite/base";
import { type BufferedRequest, sendBuffered } from "./send-buffered.ts";

interface Signer {
  readonly keyId: string;
  readonly secret: string;
  readonly region: string;
  readonly service: string;
}

/** Returns the request's headers with an AWS Signature Version 4. The URL must be in canonical form. */
export function signedHeaders(
  { method, url, body, headers: own }: BufferedRequest,
  { keyId, secret, region, service }: Signer,
): BufferedRequest["headers"] {
  const [time, bodyHash] = [new Date().toISOString().replaceAll(/[-:]|\.\d+/g, ""), hash("sha256", body ?? "")];
  const headers = { ...own, host: url.host, "x-amz-content-sha256": bodyHash, "x-amz-date": time };
  const entries = Object.entries(headers).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const [names, scope] = [entries.map(([name]) => name).join(";"), `${time.slice(0, 8)}/${region}/${service}/aws4_request`];
  const lines = [method, url.pathname, url.search.slice(1), ...entries.map((entry) => entry.join(":")), "", names, bodyHash];
  let signature: Buffer = Buffer.from(`AWS4${secret}`);
  for (const text of [...scope.split("/"), `AWS4-HMAC-SHA256\n${time}\n${scope}\n${hash("sha256", lines.join("\n"))}`])
    signature = createHmac("sha256", signature).update(text).digest();
  const authorization = `AWS4-HMAC-SHA256 Credential=${keyId}/${scope}, SignedHeaders=${names}, Signature=${signature.toString("hex")}`;
  return { ...headers, authorization };
}

interface Login {
  readonly username: string;
  readonly password: string;
}

const timeoutMs = 10_000;
const maxResponseBytes = 2 ** 16;

/**
 * Exchanges an access key for a password of Amazon ECR, which lasts 12 hours. As in AWS's own tools, `AWS_ENDPOINT_URL_ECR` replaces
 * the address of the API.
 * @returns undefined unless the login is an access key for such a registry
 */
export function ecrLogin(
  registry: string,
  { username, password }: Login,
): Promise<Result<Login, { readonly isRejected: boolean; readonly message: string }>> | undefined {
  const ecr = ecrRegistryOf(registry);
  if (!ecr || username === "AWS") return undefined;
  const exchange = async (): Promise<Result<Login, { isRejected: boolean; message: string }>> => {
    const request = {
      method: "POST",
      url: new URL(process.env["AWS_ENDPOINT_URL_ECR"] || ecr.api),
      body: Buffer.from("{}"),
      headers: {
        "content-type": "application/x-amz-json-1.1",
        "x-amz-target": "AmazonEC2ContainerRegistry_V20150921.GetAuthorizationToken",
      },
    };
    const headers = signedHeaders(request, { keyId: username, secret: password, region: ecr.region, service: "ecr" });
    const { response, content } = await sendBuffered({ ...request, headers }, maxResponseBytes, AbortSignal.timeout(timeoutMs));
    type Body = { message?: string; Message?: string; authorizationData?: readonly { authorizationToken?: string }[] };
    const body = JSON.parse(String(content).startsWith("{") ? String(content) : "{}") as Body;
    const token = body.authorizationData?.[0]?.authorizationToken;
    if (token !== undefined) return ok({ username: "AWS", password: atob(token).replace(/^AWS:/, "") });
    const message = oneLine(body.message ?? body.Message ?? `AWS returned the status ${response.statusCode}`, 300);
    return err({ isRejected: response.statusCode === 400 || response.statusCode === 403, message });
  };
  return exchange().catch((error: unknown) => err({ isRejected: false, message: errorMessage(error) }));
}
