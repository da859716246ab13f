import type { Whoami } from "@mesolite/api";
import { bindTabToSession, hasSession, session, setCaller } from "./session.ts";

/** Shows the login form if necessary. From then on, every `fetch` has the session. */
export async function ensureLogin(container: HTMLElement): Promise<void> {
  const plainFetch = globalThis.fetch.bind(globalThis);
  const send: typeof fetch = (url, options) => {
    const headers = new Headers(options?.headers);
    headers.set("X-Mesolite-Session", session ?? "none");
    return plainFetch(url, { ...options, headers });
  };
  const isAccepted = async (): Promise<boolean> => {
    const response = await send("../v2/cluster/whoami").catch(() => undefined);
    if (response?.ok) setCaller((await response.json()) as Whoami);
    return response?.status !== 401 && (response?.ok === true || hasSession());
  };
  const isBackFromProvider = location.hash.startsWith("#/sso?");
  if (isBackFromProvider || !(await isAccepted())) {
    if (!isBackFromProvider) sessionStorage.clear(); // The drafts end with the session.
    (await import("./login-page.tsx")).showLogin(container);
    return new Promise(() => {}); // A login reloads the page.
  }
  bindTabToSession();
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
