// The load's connections, which use TLS and credentials if the run's settings have `access`.
import { readFileSync } from "node:fs";
import { ZkSessions } from "../../packages/coordination/dist/index.js";

/** Sends a request to `HOST:PORT/PATH`. The process must have the cluster's CA in NODE_EXTRA_CA_CERTS. */
export async function request({ access }, target, init) {
  if (!access) return fetch(`http://${target}`, init);
  const { principal, secret } = access.credential;
  const headers = { ...init.headers, Authorization: `Basic ${btoa(`${principal}:${secret}`)}` };
  const response = await fetch(`https://${target}`, { ...init, headers, redirect: "manual" });
  if (response.status !== 307 || init.redirect === "manual") return response;
  // A standby master redirects to the leader, and fetch would drop the credentials on the way.
  await response.text();
  return fetch(new URL(response.headers.get("location"), response.url), { ...init, headers });
}

/** The history names a leader as `http://HOST:PORT`, with or without TLS. */
export function leaderOf(response) {
  return response.headers.get("x-marathon-leader")?.replace("https:", "http:");
}

export function openSessions({ zookeepers, sessionMs, access }, path) {
  return new ZkSessions({
    address: `zk://${access ? `${access.zookeeperLogin}@` : ""}${zookeepers.join(",")}${path}`,
    security: access && { tls: () => ({ ca: readFileSync(access.caFile) }) },
    sessionTimeoutMs: sessionMs,
    log: () => {},
  });
}
