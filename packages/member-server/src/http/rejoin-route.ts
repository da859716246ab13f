import { verify } from "node:crypto";
import { rejoinRequestSchema } from "@mesolite/api";
import { findRejoiner, publicMachine, rejoinMachine } from "@mesolite/membership";
import { type HttpRequest, type HttpResponse, jsonResponse } from "@mesolite/net";
import { ClusterError, orThrow } from "../cluster-error.ts";
import { checkClock, checkIp, signedRejoinBytes } from "../enrollment/protocol.ts";
import { issueCertificate, keySha256, parsePublicKey } from "../machine/certificates.ts";
import { viewOf } from "../machine/machine-view.ts";
import { isRunning } from "../machine/presence.ts";
import { plainSettingsOf } from "../settings/machine-flags.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { readJsonBody } from "./route.ts";

/** Changes a machine's address, or returns a dropped master. The key authenticates it, because a dropped master has no password. */
export async function rejoinRoute(request: HttpRequest, context: MasterContext): Promise<HttpResponse> {
  const { store, keys, log } = context;
  const body = await readJsonBody(request, rejoinRequestSchema, 16 * 1024);
  const { id, name, role, ip } = body;
  const publicKey = parsePublicKey(body.publicKey);
  const rejoiner = { id, name, role, ip, keySha256: keySha256(publicKey) };
  orThrow(findRejoiner(store.current, rejoiner));
  if (!verify("sha256", signedRejoinBytes(body), publicKey, Buffer.from(body.signature, "base64")))
    throw new ClusterError("invalidKey", "The request is not signed with the machine's key");
  checkClock(body.nowMs, Date.now());
  checkIp(ip);
  // Otherwise a machine could obtain a certificate for the address of any host.
  if (ip !== request.raw.socket.remoteAddress)
    throw new ClusterError("forbidden", `The request comes from ${request.raw.socket.remoteAddress}, and not from ${ip}`);
  const before = orThrow(findRejoiner(await store.read(), rejoiner));
  const responds = before.ip !== ip && (await isRunning(before));
  const state = await store.change((latest) => rejoinMachine(latest, rejoiner, responds ? undefined : before.ip));
  const machine = orThrow(findRejoiner(state, rejoiner));
  log.info(`The ${machine.role} machine ${machine.name} has rejoined at ${ip}. Its previous address was ${before.ip}`);
  return jsonResponse({
    machine: publicMachine(machine),
    certificate: await issueCertificate(keys, machine, publicKey),
    view: { ...viewOf(state, keys), settings: plainSettingsOf(state, machine, keys) },
    ...(machine.role === "master" && { state }),
  });
}
