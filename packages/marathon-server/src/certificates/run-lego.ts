import { spawn } from "node:child_process";
import { readFile, stat } from "node:fs/promises";
import { hostname } from "node:os";
import { oneLine } from "@mesolite/base";
import type { Log } from "@mesolite/runtime";

/** lego has a shorter timeout for most DNS providers, but the slowest ones need this long to publish a record. */
export const legoTimeoutMs = 3_600_000;
const maxOutputLength = 65_536;
/** A shorter value is a number or a switch, and hiding it would garble the message. */
const minCredentialLength = 5;
const maxCredentialFileBytes = 65_536;

export interface LegoProcess {
  readonly dir: string;
  readonly caFile: string | undefined;
  /** The settings and credentials of the DNS provider. */
  readonly environment: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  readonly log: Log;
}

/**
 * Returns the end of lego's output. lego does not inherit Marathon's environment, which can contain passwords.
 * @throws Error with lego's last message. The users of an app can read it, so credentials are removed.
 */
export async function runLego(args: readonly string[], settings: LegoProcess): Promise<string> {
  const { status, output } = await run(args, settings);
  if (status === 0) return output;
  const text = await withoutCredentials(output, settings.environment);
  settings.log.warn(`The output of lego ends with: ${oneLine(text.slice(-4_000), 4_000)}`);
  const last = text
    .split(/^(?:\d{4}\/\d\d\/\d\d \S+|time=\S+(?: level=ERROR msg=Error)?) /m)
    .at(-1)
    ?.slice(-2_000)
    .trim();
  const advice = /unrecognized DNS provider/.test(text)
    ? ". Check marathon.acme_dns_provider, or install a full build of lego"
    : "";
  throw new Error(`lego failed on ${hostname()}: ${last || `it exited with ${status}`}${advice}`);
}

function run(
  args: readonly string[],
  { dir, caFile, environment, signal }: LegoProcess,
): Promise<{ readonly status: number | string | null; readonly output: string }> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const inherited = Object.entries(process.env).filter(([name]) => /^(PATH|(HTTPS?|NO)_PROXY)$/i.test(name));
    const env = {
      ...Object.fromEntries(inherited),
      HOME: dir,
      LEGO_CA_CERTIFICATES: caFile,
      ...environment,
      LEGO_LOG_FORMAT: "text",
    };
    const child = spawn("lego", args, { cwd: dir, env, detached: true, stdio: ["ignore", "pipe", "pipe"] });
    let output = "";
    let failure: Error | undefined;
    const kill = (reason: string): void => {
      failure = new Error(reason);
      try {
        if (child.pid !== undefined) process.kill(-child.pid, "SIGKILL"); // The group includes a hook.
      } catch {
        // The group has already exited.
      }
      for (const stream of child.stdio) stream?.destroy();
    };
    const cancel = (): void => kill("lego was cancelled");
    const timer = setTimeout(() => kill(`lego did not finish within ${legoTimeoutMs / 60_000} minutes`), legoTimeoutMs);
    signal.addEventListener("abort", cancel);
    child.on("error", ({ code, message }: NodeJS.ErrnoException) => {
      const problem = code === "ENOENT" ? "it is not installed. Install it on every machine that runs Marathon" : message;
      failure = new Error(`cannot run lego on ${hostname()}: ${problem}`);
    });
    child.on("close", (status, signalName) => {
      clearTimeout(timer);
      signal.removeEventListener("abort", cancel);
      if (failure) reject(failure);
      else resolve({ status: status ?? signalName, output });
    });
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (chunk: string) => (output = (output + chunk).slice(-maxOutputLength)));
  });
}

/** Replaces the value of each variable with its name. Some providers quote a URL that contains their token. */
async function withoutCredentials(output: string, environment: LegoProcess["environment"]): Promise<string> {
  const values = await Promise.all(
    Object.entries(environment).map(async ([name, text]) => ({
      name,
      value: name.endsWith("_FILE") ? await contentOf(text) : text,
    })),
  );
  let text = output;
  for (const { name, value } of values.sort((a, b) => b.value.length - a.value.length)) {
    if (value.length < minCredentialLength) continue;
    for (const form of new Set([value, encodeURIComponent(value), JSON.stringify(value).slice(1, -1)]))
      text = text.split(form).join(`$${name}`);
  }
  return text.replace(/:\/\/[^\s"]+/g, (url) => url.replace(/\?.*/, "?…").replace(/^:\/\/[^/]*@/, "://"));
}

/** lego reads the value of `NAME` from the file that `NAME_FILE` names. */
async function contentOf(path: string): Promise<string> {
  try {
    const file = await stat(path);
    return file.isFile() && file.size <= maxCredentialFileBytes ? (await readFile(path, "utf8")).trim() : "";
  } catch {
    return "";
  }
}
