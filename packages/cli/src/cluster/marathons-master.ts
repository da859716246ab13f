import { CommandError } from "../report.ts";
import { type Login, withLogin } from "./credentials.ts";
import { marathonAt, optional } from "./request.ts";

/**
 * @returns the URL of Marathon's master, or an empty string if it has none
 * @throws CommandError if Marathon does not respond
 */
export async function masterOf(marathon: string): Promise<string> {
  const info = await optional(marathonAt(marathon).info());
  const url = info?.marathon_config?.["mesos_leader_ui_url"];
  return typeof url === "string" && /^https?:\/\/./.test(url) ? url.replace(/\/+$/, "") : "";
}

/** The `discover` function of a server group. Credentials for an HTTPS Marathon are never sent to a master without TLS. */
export async function discoverMaster(marathon: string, login: Login | undefined): Promise<readonly string[] | undefined> {
  try {
    const master = await masterOf(marathon);
    if (login && marathon.startsWith("https:") && master.startsWith("http:")) return undefined;
    return master === "" ? [] : [withLogin(master, login)];
  } catch (error) {
    if (error instanceof CommandError) return undefined;
    throw error;
  }
}
