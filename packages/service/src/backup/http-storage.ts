import { hash } from "node:crypto";
import { addAbortListener } from "node:events";
import type { BackupRepository } from "@mesolite/base";
import { signedHeaders } from "@mesolite/net/aws";
import { sendBuffered } from "@mesolite/net/send-buffered";
import { serverUrl } from "../restic.ts";
import { fileTimeoutMs, maxFileBytes, type Storage } from "./storage.ts";

/** The storage of an S3 or a REST repository. */
export function httpStorage(repository: BackupRepository, signal: AbortSignal | undefined): Storage {
  const { environment } = repository;
  const [server, isS3] = [serverUrl(repository), repository.location.startsWith("s3:")];
  const root = server.pathname
    .split("/")
    .filter(Boolean)
    .map((name) => escaped(decodeURIComponent(name)));
  const login = Buffer.from(`${environment["REST_USER"] ?? ""}:${environment["REST_PASSWORD"] ?? ""}`).toString("base64");
  const key = { keyId: environment["AWS_ACCESS_KEY_ID"] ?? "", secret: environment["AWS_SECRET_ACCESS_KEY"] ?? "" };
  let region = environment["AWS_DEFAULT_REGION"] ?? "us-east-1";

  async function call(method: string, path: string, body?: Buffer, mayRetry = true): Promise<Buffer> {
    const request = { method, url: new URL(`/${path}`, server), body };
    const headers = isS3
      ? signedHeaders(
          { ...request, headers: body ? { "content-md5": hash("md5", body, "base64") } : {} },
          { ...key, region, service: "s3" },
        )
      : { accept: "application/vnd.x.restic.rest.v2", authorization: `Basic ${login}` };
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), fileTimeoutMs);
    const cancellation = signal && addAbortListener(signal, () => timeout.abort(signal.reason));
    const sent = sendBuffered({ ...request, headers }, maxFileBytes, timeout.signal, environment["CA_CERTIFICATE"]);
    const { response, content } = await sent.finally(() => {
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
