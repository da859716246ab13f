/** The login of a cluster from `mesolite init`, where one address serves the pages of Marathon and of the master. */
import type { Whoami } from "@mesolite/api";

export const isGateway = typeof document !== "undefined" && "gateway" in document.documentElement.dataset;
/** The master's API, relative to its pages. */
export const masterBase = isGateway ? "../mesos" : ".";
/** Has one half of the session's password. The other half is in a cookie. */
export const sessionKey = "mesolite-session";

/** Undefined if the member daemon did not respond when the page was loaded. */
export let caller: Whoami | undefined;

export function hasSession(): boolean {
  return isGateway && localStorage.getItem(sessionKey) !== null;
}

/** Adds the session to the URL of a request that cannot have headers. */
export function withSession(url: string): string {
  return hasSession() ? `${url}${url.includes("?") ? "&" : "?"}session=${localStorage.getItem(sessionKey)}` : url;
}

/** Shows the login form if necessary. From then on, every `fetch` has the session. */
export async function ensureLogin(container: HTMLElement): Promise<void> {
  const plainFetch = globalThis.fetch.bind(globalThis);
  const send: typeof fetch = (url, options) => {
    const headers = new Headers(options?.headers);
    headers.set("X-Mesolite-Session", localStorage.getItem(sessionKey) ?? "none");
    return plainFetch(url, { ...options, headers });
  };
  const isAccepted = async (): Promise<boolean> => {
    const response = await send("../v2/cluster/whoami").catch(() => undefined);
    if (response?.ok) caller = (await response.json()) as Whoami;
    return response?.status !== 401 && (response?.ok === true || hasSession());
  };
  if (location.hash.startsWith("#/sso?") || !(await isAccepted())) {
    (await import("./login-page.tsx")).showLogin(container);
    return new Promise(() => {}); // A login reloads the page.
  }
  globalThis.fetch = async (url, options) => {
    let response = await send(url, options);
    // A single daemon may not have learned of a new session yet. It has done nothing, so the request can be repeated.
    for (let waitMs = 250; response.status === 401 && waitMs <= 2_000; waitMs *= 2) {
      if (!(await isAccepted())) {
        location.reload();
        break;
      }
      await new Promise((resolve) => setTimeout(resolve, waitMs));
      response = await send(url, options);
    }
    return response;
  };
}

export async function logOut(): Promise<void> {
  // Without its half, the session is useless even if the request fails.
  await fetch("../v2/cluster/sessions/current", { method: "DELETE" }).catch(() => {});
  localStorage.removeItem(sessionKey);
  location.reload();
}
