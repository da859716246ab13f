import { parseBasicLogin } from "@mesolite/http-api";
import { type AccessChange, changeInSession, type ClusterState, refuse, type UserRecord } from "@mesolite/membership";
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
  const isCaller = (user: UserRecord): boolean => [user, ...(user.sessions ?? [])].some((one) => one.passwordSha256 === hash);
  const isUser = replica.state.users.some(isCaller);
  // A client can delay the body of an authenticated request until after a password reset or a suspension.
  return (change) =>
    store.change((state) =>
      isUser && !state.users.some((user) => isCaller(user) && !user.suspension)
        ? refuse("forbidden", "Your login has ended. Log in again")
        : changeInSession(state, id, change),
    );
}

export function passwordHashOf({ raw }: HttpRequest): string {
  return sha256(parseBasicLogin(raw.headers.authorization)?.secret ?? "");
}
