/** Checks a password against a registry, with basic authentication or at the token server that the registry names. */
import { get as getPlainly } from "node:http";
import { get as getSecurely } from "node:https";
import { dockerHub } from "@mesolite/base";
import { ecrLogin } from "@mesolite/net/aws";
import { environmentProxy, throughProxy } from "@mesolite/net/proxies";

export type Verdict =
  | { readonly kind: "accepted" }
  | { readonly kind: "rejected"; readonly reason?: string }
  | { readonly kind: "unknown"; readonly reason: string };

const timeoutMs = 10_000;

export async function verifyLogin(registry: string, username: string, password: string): Promise<Verdict> {
  const exchanged = await ecrLogin(registry, { username, password });
  if (exchanged?.ok) return { kind: "accepted" };
  if (exchanged) return { kind: exchanged.error.isRejected ? "rejected" : "unknown", reason: exchanged.error.message };
  const signal = AbortSignal.timeout(timeoutMs);
  // Unlike the cluster's clients, these requests trust the public certificate authorities.
  const get = async (url: URL, headers = {}): Promise<{ status: number | undefined; challenge: string }> => {
    const isSecure = url.protocol === "https:";
    const proxy = isSecure && environmentProxy(url);
    const route = proxy ? await throughProxy(proxy, url, signal) : { agent: false };
    const options = { ...route, headers: { "User-Agent": "mesolite", ...headers }, signal };
    return new Promise((resolve, reject) => {
      (isSecure ? getSecurely : getPlainly)(url, options, (response) => {
        resolve({ status: response.statusCode, challenge: response.headers["www-authenticate"] ?? "" });
        response.destroy();
      }).on("error", reject);
    });
  };
  try {
    let url = new URL(`https://${registry === dockerHub ? "registry-1.docker.io" : registry}/v2/`);
    const isLocal = isLoopback(url);
    const first = await get(url).catch((error: unknown) => {
      if (!isLocal) throw error;
      url = new URL(`http://${registry}/v2/`);
      return get(url);
    });
    if (first.status !== 401) return { kind: "unknown", reason: `it returned ${first.status} instead of asking for a password` };
    const { challenge } = first;
    if (/^bearer /i.test(challenge)) {
      url = new URL(/\brealm="([^"]*)"/.exec(challenge)?.[1] ?? "");
      url.searchParams.set("service", /\bservice="([^"]*)"/.exec(challenge)?.[1] ?? "");
      url.searchParams.set("account", username);
    }
    if (url.protocol !== "https:" && !(isLocal && isLoopback(url)))
      return { kind: "unknown", reason: "its token server does not use HTTPS" };
    const { status } = await get(url, { Authorization: `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}` });
    if (status === 200) return { kind: "accepted" };
    return status === 401 || status === 403 ? { kind: "rejected" } : { kind: "unknown", reason: `it returned ${status}` };
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    return { kind: "unknown", reason: signal.aborted ? "it timed out" : (code ?? message) };
  }
}

function isLoopback({ hostname }: URL): boolean {
  return /^(localhost|127(\.\d+){3})$/.test(hostname);
}
