import { createHmac, hash } from "node:crypto";
import { addAbortListener } from "node:events";
import { request as httpRequest, type IncomingMessage, type RequestOptions } from "node:http";
import { request as httpsRequest } from "node:https";
import { createSecureContext } from "node:tls";
import type { BackupRepository } from "@mesolite/base";
import { endpointOf, environmentProxy, proxyCredentials, throughProxy } from "@mesolite/net/proxies";
import { trustedCertificates } from "@mesolite/net/trusted-certificates";
import { serverUrl } from "../restic.ts";
import { fileTimeoutMs, maxFileBytes, type Storage } from "./storage.ts";

interface Request {
  readonly method: string;
  readonly url: URL;
  readonly body: Buffer | undefined;
}

type Headers = Readonly<Record<string, string>>;

/** The storage of an S3 or a REST repository. */
export function httpStorage(repository: BackupRepository, signal: AbortSignal | undefined): Storage {
  const { environment } = repository;
  const [server, isS3] = [serverUrl(repository), repository.location.startsWith("s3:")];
  const root = server.pathname
    .split("/")
    .filter(Boolean)
    .map((name) => escaped(decodeURIComponent(name)));
  const login = Buffer.from(`${environment["REST_USER"] ?? ""}:${environment["REST_PASSWORD"] ?? ""}`).toString("base64");
  let region = environment["AWS_DEFAULT_REGION"] ?? "us-east-1";

  async function call(method: string, path: string, body?: Buffer, mayRetry = true): Promise<Buffer> {
    const request = { method, url: new URL(`/${path}`, server), body };
    const headers = isS3
      ? signedHeaders(request, environment, region)
      : { accept: "application/vnd.x.restic.rest.v2", authorization: `Basic ${login}` };
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), fileTimeoutMs);
    const cancellation = signal && addAbortListener(signal, () => timeout.abort(signal.reason));
    const { response, content } = await send(request, headers, environment["CA_CERTIFICATE"], timeout.signal).finally(() => {
      clearTimeout(timer);
      cancellation?.[Symbol.dispose]();
    });
    if ((response.statusCode ?? 0) < 300) return content;
    const actual = response.headers["x-amz-bucket-region"] ?? /<Region>([\w-]+)</.exec(content.toString("utf8", 0, 4_096))?.[1];
    if (!mayRetry || typeof actual !== "string")
      throw new Error(`${method} ${request.url.pathname} returned the status ${response.statusCode}`);
    region = actual;
    if (server.hostname === "s3.amazonaws.com") server.hostname = `s3.${region}.amazonaws.com`;
    return call(method, path, body, false);
  }

  const pathOf = (file: string): string => [...root, isS3 ? file : file.replace(/^data\/..\//, "data/")].join("/");
  return {
    async listKeys() {
      if (!isS3) return String(await call("GET", pathOf("keys/")));
      const list = await call("GET", `${root[0]}?list-type=2&prefix=${[...root.slice(1), "keys", ""].join("%2F")}`);
      return (
        String(list)
          .match(/\/\w{64}<\/Key>/g)
          ?.join() ?? ""
      );
    },
    read: (path) => call("GET", pathOf(path)),
    write: async (path, content) => void (await call(isS3 ? "PUT" : "POST", pathOf(path), content)),
    remove: async (path) => void (await call("DELETE", pathOf(path))),
  };
}

function escaped(text: string): string {
  return encodeURIComponent(text).replaceAll(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
}

/** AWS Signature Version 4, for a URL in canonical form. */
function signedHeaders({ method, url, body }: Request, environment: BackupRepository["environment"], region: string): Headers {
  const [time, bodyHash] = [new Date().toISOString().replaceAll(/[-:]|\.\d+/g, ""), hash("sha256", body ?? "")];
  const headers = {
    ...(body && { "content-md5": hash("md5", body, "base64") }),
    host: url.host,
    "x-amz-content-sha256": bodyHash,
    "x-amz-date": time,
  };
  const [names, scope] = [Object.keys(headers).join(";"), `${time.slice(0, 8)}/${region}/s3/aws4_request`];
  const lines = [
    method,
    url.pathname,
    url.search.slice(1),
    ...Object.entries(headers).map((entry) => entry.join(":")),
    "",
    names,
    bodyHash,
  ];
  let signature: Buffer = Buffer.from(`AWS4${environment["AWS_SECRET_ACCESS_KEY"]}`);
  for (const text of [...scope.split("/"), `AWS4-HMAC-SHA256\n${time}\n${scope}\n${hash("sha256", lines.join("\n"))}`])
    signature = createHmac("sha256", signature).update(text).digest();
  const credential = `${environment["AWS_ACCESS_KEY_ID"]}/${scope}`;
  return {
    ...headers,
    authorization: `AWS4-HMAC-SHA256 Credential=${credential}, SignedHeaders=${names}, Signature=${signature.toString("hex")}`,
  };
}

async function send(
  { method, url, body }: Request,
  headers: Headers,
  ca: string | undefined,
  signal: AbortSignal,
): Promise<{ readonly response: IncomingMessage; readonly content: Buffer }> {
  const [proxy, secureContext] = [environmentProxy(url), ca ? createSecureContext({ ca }) : trustedCertificates()];
  const forwarder = url.protocol === "http:" ? proxy : undefined;
  const route: RequestOptions = proxy && !forwarder ? await throughProxy(proxy, url, signal, secureContext) : { agent: false };
  const options = {
    ...endpointOf(forwarder ?? url),
    ...route,
    method,
    path: forwarder ? url.href : url.pathname + url.search,
    headers: { host: url.host, ...headers, ...(forwarder && proxyCredentials(forwarder)) },
    secureContext,
    signal,
  };
  const request = (forwarder ?? url).protocol === "https:" ? httpsRequest : httpRequest;
  const response = await new Promise<IncomingMessage>((resolve, reject) =>
    request(options, resolve).on("error", reject).end(body),
  );
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    if ((bytes += chunk.length) > maxFileBytes) throw new Error(`${url.pathname} is larger than ${maxFileBytes} bytes`);
    chunks.push(chunk);
  }
  return { response, content: Buffer.concat(chunks) };
}
