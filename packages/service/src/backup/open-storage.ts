import { execFile } from "node:child_process";
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type BackupRepository, must, oneLine } from "@mesolite/base";
import { sshOptions } from "../restic.ts";
import { httpStorage } from "./http-storage.ts";
import { parseRepositoryLocation, type RepositoryLocation } from "./repository-location.ts";
import { fileTimeoutMs, maxFileBytes, type Storage } from "./storage.ts";

export function openStorage(repository: BackupRepository, signal: AbortSignal | undefined): Storage {
  const location = must(parseRepositoryLocation(repository.location), "the repository's location");
  if (location.kind === "directory") return directoryStorage(repository.location, signal);
  return location.kind === "sftp" ? sftpStorage(repository, location, signal) : httpStorage(repository, signal);
}

function directoryStorage(root: string, signal: AbortSignal | undefined): Storage {
  return {
    listKeys: async () => (await readdir(join(root, "keys"))).join(),
    read: (path) => readLimited(join(root, path), signal),
    async write(path, content) {
      await mkdir(dirname(join(root, path)), { recursive: true, mode: 0o700 });
      await writeFile(join(root, path), content, { mode: 0o640, flush: true });
    },
    remove: (path) => rm(join(root, path)),
  };
}

function sftpStorage(
  { location, environment }: BackupRepository,
  server: Extract<RepositoryLocation, { kind: "sftp" }>,
  signal: AbortSignal | undefined,
): Storage {
  const root = location.startsWith("sftp://")
    ? decodeURIComponent(location.replace(/^sftp:\/\/[^/]*\//, ""))
    : location.replace(/^sftp:(?:\[.*?\]|[^:])*:/, "");
  /** The commands may read and write the local file `content`. */
  async function run(commands: string, content?: Buffer): Promise<{ readonly output: string; readonly content: Buffer }> {
    const cwd = await mkdtemp(join(tmpdir(), "mesolite-sftp-"));
    const file = (name: string, text: string): Promise<string> =>
      writeFile(join(cwd, name), `${text.trim()}\n`, { mode: 0o600 }).then(() => join(cwd, name));
    try {
      await writeFile(join(cwd, "content"), content ?? "", { mode: 0o640 });
      const batch = await file("batch", `@cd "${root.replaceAll(/["\\]/g, "\\$&")}"\n${commands}`);
      const args = [...(await sshOptions(server, environment, file)), "-b", batch, `[${server.host}]`];
      const output = await new Promise<string>((resolve, reject) =>
        execFile("sftp", args, { cwd, signal, timeout: fileTimeoutMs }, (error, stdout, stderr) =>
          error ? reject(new Error(oneLine(stderr || error.message, 300))) : resolve(stdout),
        ),
      );
      return { output, content: await readLimited(join(cwd, "content"), signal) };
    } finally {
      await rm(cwd, { recursive: true, force: true });
    }
  }
  return {
    listKeys: async () => (await run("ls -1 keys")).output,
    read: async (path) => (await run(`get ${path} content`)).content,
    write: async (path, content) => void (await run(`-mkdir ${dirname(path)}\nput -f content ${path}`, content)),
    remove: async (path) => void (await run(`rm ${path}`)),
  };
}

async function readLimited(path: string, signal: AbortSignal | undefined): Promise<Buffer> {
  if ((await stat(path)).size > maxFileBytes) throw new Error(`a file is larger than ${maxFileBytes} bytes`);
  return readFile(path, { signal });
}
