import { spawn } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
// oxlint-disable-next-line no-restricted-imports -- It reads what the user types at a prompt.
import { createInterface } from "node:readline";
import type { ClusterClient } from "@mesolite/client";
import type { Login } from "../cluster/credentials.ts";
import { CommandError } from "../report.ts";
import { isInteractive } from "../terminal/ask.ts";
import { cleanText, writeErr } from "../terminal/print.ts";

const timeoutMs = 10 * 60_000;

/** Logs in through a browser, which returns the provider's response to a loopback port. Returns the credentials of a session. */
export async function singleSignOn(client: ClusterClient, origin: string): Promise<Login> {
  const verifier = randomBytes(32).toString("base64url");
  const challenge = createHash("sha256").update(verifier).digest("base64url");
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const typed = isInteractive() ? createInterface({ input: process.stdin }) : undefined;
  try {
    const { url } = await client.call("POST /sso", { body: { origin, challenge, port: (server.address() as AddressInfo).port } });
    writeErr(`Log in at this address:\n\n  ${cleanText(url)}\n\n`);
    if (typed)
      writeErr("If the browser is on another computer, its last page fails to load. Paste the address of that page here.\n");
    if (typed && /^https?:\/\//.test(url)) openBrowser(url);
    const response = await new Promise<string>((resolve, reject) => {
      const accept = (address = ""): boolean => {
        const query = address.trim().replace(/^[^?]*\?/, "");
        const isOurs = new URLSearchParams(query).get("state")?.startsWith(challenge) === true;
        if (isOurs) resolve(query);
        return isOurs;
      };
      typed?.on("line", accept);
      server.on("request", (request, page) =>
        page.end(accept(request.url) ? "Return to the terminal. You can close this page.\n" : ""),
      );
      setTimeout(() => reject(new CommandError("The login was not finished within 10 minutes")), timeoutMs).unref();
    });
    const { user, secret } = await client.call("POST /sessions", {
      body: { client: "cli", sso: { origin, response, verifier } },
    });
    return { principal: user, secret };
  } finally {
    typed?.close();
    server.close().closeAllConnections();
  }
}

function openBrowser(url: string): void {
  const commands: Partial<Record<string, readonly string[]>> = {
    darwin: ["open"],
    win32: ["rundll32", "url.dll,FileProtocolHandler"],
  };
  const [program = "xdg-open", ...words] = commands[process.platform] ?? [];
  spawn(program, [...words, url], { stdio: "ignore", detached: true })
    .on("error", () => {})
    .unref();
}
