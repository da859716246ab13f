/** Finds the ports of this machine's SSH server in its configuration, so that they are also known while the server is down. */
import { readdir, readFile } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";

/** Ends the search in a configuration that includes thousands of files. */
const maxFiles = 200;

const socketUnits = ["ssh", "sshd"].flatMap((name) => ["", ".d/*.conf"].map((end) => `/etc/systemd/system/${name}.socket${end}`));

export class SshPorts {
  /** The files and directories that the last result depends on. */
  readonly sources = new Set<string>();
  readonly #root: string;
  /** The command line of the last server that was seen running. */
  #commandLine = "";

  /** @param root the directory that contains `etc`, `run` and `proc` */
  constructor(root = "/") {
    this.#root = root;
  }

  async read(): Promise<readonly number[]> {
    this.sources.clear();
    const pid = (await this.#text("/run/sshd.pid")).trim();
    const running = /^\d+$/.test(pid) ? (await this.#text(`/proc/${pid}/cmdline`)).replaceAll("\0", " ") : "";
    if (running.includes("sshd")) this.#commandLine = running;
    const options = [this.#commandLine, await this.#text("/etc/default/ssh"), await this.#text("/etc/sysconfig/sshd")].join("\n");
    const config = await this.#withIncludes(["sshd_config", ...captures(options, /[\s"'=]-f\s*([^\s"']+)/g)]);
    const ports = captures(config, /^[ \t]*Port[ \t="]+(\d+)/gim);
    const all = [
      ...(ports.length > 0 ? ports : ["22"]),
      ...captures(config, /^[ \t]*ListenAddress[ \t="]+(?:\[\S+\]|[^\s:]+):(\d+)(?![^\s"])/gim),
      ...captures(options, /[\s"'=]-(?:[De46]*p|o[\s"']*Port[ =])\s*(\d+)/gi),
      ...captures(await this.#withIncludes(socketUnits), /^[ \t]*ListenStream[ \t=]+(?:\S*:)?(\d+)[ \t]*$/gm),
    ];
    return [...new Set(all.map(Number))].filter((port) => port >= 1 && port <= 65_535).sort((a, b) => a - b);
  }

  async #withIncludes(first: readonly string[]): Promise<string> {
    const patterns = new Set(first);
    const texts: string[] = [];
    for (const pattern of patterns) {
      for (const path of await this.#expand(resolve("/etc/ssh", pattern))) {
        const text = await this.#text(path);
        if (texts.push(text) === maxFiles) return texts.join("\n");
        for (const line of captures(text, /^[ \t]*Include[ \t=]+(.+)/gim))
          for (const word of line.match(/"[^"]+"|\S+/g) ?? []) patterns.add(word.replaceAll('"', ""));
      }
    }
    return texts.join("\n");
  }

  /** Expands the wildcards in the last segment of a path. */
  async #expand(pattern: string): Promise<readonly string[]> {
    if (!/[*?]/.test(pattern)) return [pattern];
    const source = basename(pattern).replaceAll(/\W/g, (sign) => (sign === "*" ? ".*" : sign === "?" ? "." : `\\${sign}`));
    this.sources.add(join(this.#root, dirname(pattern)));
    const names = await readdir(join(this.#root, dirname(pattern))).catch(() => []);
    return names.filter((name) => new RegExp(`^${source}$`).test(name)).map((name) => join(dirname(pattern), name));
  }

  /** Returns a file without its comments, or nothing if it is missing or not readable. */
  async #text(path: string): Promise<string> {
    this.sources.add(join(this.#root, path));
    return (await readFile(join(this.#root, path), "utf8").catch(() => "")).replaceAll(/#.*/g, "");
  }
}

function captures(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].map(([, captured = ""]) => captured);
}
