import { parseBasicLogin } from "@mesolite/http-api";
import { type AccessChange, changeInSession, type ClusterState } from "@mesolite/membership";
import type { HttpRequest } from "@mesolite/net";
import { sha256 } from "../machine/certificates.ts";
import type { MasterContext } from "../masters/open-master.ts";

/**
 * Returns the function with which a request stores new access on behalf of its session. Call this before the handler's first
 * `await`, while the replica still has the session that authenticated the request.
 */
export function accessChanger(
  request: HttpRequest,
  { replica, store }: MasterContext,
): (change: AccessChange) => Promise<ClusterState> {
  const hash = passwordHashOf(request);
  const id = replica.state.users.flatMap(({ sessions = [] }) => sessions).find((one) => one.passwordSha256 === hash)?.id;
  return (change) => store.change((state) => changeInSession(state, id, change));
}

export function passwordHashOf({ raw }: HttpRequest): string {
  return sha256(parseBasicLogin(raw.headers.authorization)?.secret ?? "");
}
