/** The login of a cluster from `mesolite init`, where one address serves the pages of Marathon and of the master. */
import type { Whoami } from "@mesolite/api";

export const isGateway = typeof document !== "undefined" && "gateway" in document.documentElement.dataset;
/** The master's API, relative to its pages. */
export const masterBase = isGateway ? "../mesos" : ".";
/** Has one half of the session's password. The other half is in a cookie. */
export const sessionKey = "mesolite-session";
/** Has the session in which the rest of the tab's storage was written. */
const ownerKey = "mesolite-owner";

/** A page keeps the session with which it was loaded, so that it never acts for a user who logs in later in another tab. */
export const session = isGateway ? localStorage.getItem(sessionKey) : null;

/** Undefined if the member daemon did not respond when the page was loaded. */
export let caller: Whoami | undefined;

export function hasSession(): boolean {
  return session !== null;
}

/** Adds the session to the URL of a request that cannot have headers. */
export function withSession(url: string): string {
  return hasSession() ? `${url}${url.includes("?") ? "&" : "?"}session=${session}` : url;
}

export function setCaller(value: Whoami): void {
  caller = value;
}

/**
 * The tab's storage has drafts, which can contain keys, and it outlives a session. This drops what it has from another session, now
 * and whenever another tab logs out or in.
 */
export function bindTabToSession(): void {
  if (sessionStorage.getItem(ownerKey) !== String(session)) sessionStorage.clear();
  sessionStorage.setItem(ownerKey, String(session));
  const check = (): void => {
    if (localStorage.getItem(sessionKey) === session) return;
    sessionStorage.clear();
    document.body.replaceChildren();
    location.reload();
  };
  addEventListener("storage", check);
  addEventListener("pageshow", check); // The Back button restores a page that has missed the event.
}

export async function logOut(): Promise<void> {
  // Without its half, the session is useless even if the request fails or hangs.
  localStorage.removeItem(sessionKey);
  sessionStorage.clear();
  document.body.replaceChildren();
  await fetch("../v2/cluster/sessions/current", { method: "DELETE" }).catch(() => {});
  location.reload();
}
