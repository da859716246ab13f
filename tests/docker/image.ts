/**
 * Builds Docker images from local programs, because tests cannot reach a public registry. A root file system with a few binaries,
 * their libraries and some files is passed to `docker import`.
 */
import { execFile, execFileSync, spawnSync } from "node:child_process";
import { chmodSync, copyFileSync, cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";

/** The path of Debian's client. The `docker` on the PATH may be a different program. */
export const dockerProgram = "/usr/bin/docker";

/**
 * Runs the docker CLI.
 * @returns the trimmed output
 * @throws an error with the CLI's message if it fails
 */
export function docker(socket: string, ...args: readonly string[]): string {
  return execFileSync(dockerProgram, ["-H", `unix://${socket}`, ...args], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
  }).trim();
}

/** The non-blocking variant of `docker`, for commands that talk to a server in this process. */
export async function dockerAsync(socket: string, ...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(dockerProgram, ["-H", `unix://${socket}`, ...args])).stdout.trim();
}

interface ImageRecipe {
  /** Absolute paths of dynamically linked programs. Their libraries are included. */
  readonly programs: readonly string[];
  /** Files and directories to copy as they are. */
  readonly copies?: readonly string[];
  readonly directories?: readonly string[];
  readonly files?: Readonly<Record<string, string>>;
  /** Symlinks, as a map from link path to target. */
  readonly links?: Readonly<Record<string, string>>;
  /** Dockerfile instructions, such as `CMD ["/bin/sh"]`. */
  readonly changes?: readonly string[];
}

/** Creates the image `tag` unless it already exists. */
export function importImage(socket: string, tag: string, recipe: ImageRecipe): void {
  if (spawnSync(dockerProgram, ["-H", `unix://${socket}`, "image", "inspect", tag], { stdio: "ignore" }).status === 0) return;
  const root = mkdtempSync(join(tmpdir(), "mesolite-image-"));
  try {
    writeTree(root, recipe);
    const tar = execFileSync("tar", ["--numeric-owner", "--owner=0", "--group=0", "-C", root, "-cf", "-", "."], {
      maxBuffer: 1 << 28,
    });
    const changes = (recipe.changes ?? []).flatMap((change) => ["--change", change]);
    execFileSync(dockerProgram, ["-H", `unix://${socket}`, "import", ...changes, "-", tag], {
      input: tar,
      stdio: ["pipe", "ignore", "pipe"],
    });
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

function writeTree(root: string, recipe: ImageRecipe): void {
  for (const directory of ["/tmp", "/etc", "/dev", "/proc", "/sys", "/run", "/var", ...(recipe.directories ?? [])])
    mkdirSync(root + directory, { recursive: true });
  chmodSync(`${root}/tmp`, 0o1777);
  // The loader needs its cache to find a library outside the default directories.
  for (const file of new Set(recipe.programs.flatMap((program) => [program, ...libraries(program), "/etc/ld.so.cache"]))) {
    mkdirSync(dirname(root + file), { recursive: true });
    copyFileSync(realpathSync(file), root + file);
  }
  for (const path of recipe.copies ?? []) cpSync(path, root + path, { recursive: true, dereference: true });
  for (const [path, target] of Object.entries(recipe.links ?? {})) {
    mkdirSync(dirname(root + path), { recursive: true });
    execFileSync("ln", ["-sfn", target, root + path]);
  }
  const files = {
    "/etc/passwd": "root:x:0:0:root:/root:/bin/sh\nwww-data:x:33:33::/:/bin/sh\n",
    "/etc/group": "root:x:0:\nwww-data:x:33:\n",
    ...recipe.files,
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(root + path), { recursive: true });
    writeFileSync(root + path, text);
  }
}

/** Returns the absolute paths in the output of `ldd`, including the loader. */
function libraries(program: string): readonly string[] {
  const output = spawnSync("ldd", [program], { encoding: "utf8" }).stdout;
  return [...output.matchAll(/(\/\S+) \(0x/g)].map((match) => match[1] ?? "").filter((path) => path !== "");
}

/** Creates an image with `sh` and a few coreutils. */
export function importShellImage(socket: string, tag: string): void {
  const names = ["dash", "sleep", "cat", "env", "id", "tail", "grep", "ls", "mkdir", "head", "stty"];
  const programs = names.map((name) => execFileSync("sh", ["-c", `command -v ${name}`], { encoding: "utf8" }).trim());
  importImage(socket, tag, {
    programs,
    links: { "/bin/sh": "/usr/bin/dash" },
    changes: ['CMD ["/bin/sh"]', "ENV PATH=/usr/bin:/bin"],
  });
}

/**
 * Creates an image that runs Debian's nginx in the foreground, like the official image. It serves the welcome page on `listen`.
 */
export function importNginxImage(socket: string, tag: string, listen: number | string = 80): void {
  const config = `user www-data;
worker_processes 1;
daemon off;
pid /run/nginx.pid;
error_log stderr;
events { worker_connections 64; }
http {
  include /etc/nginx/mime.types;
  access_log /dev/stdout;
  server { listen ${listen}; root /usr/share/nginx/html; }
}
`;
  importImage(socket, tag, {
    programs: ["/usr/sbin/nginx", "/usr/bin/dash", "/usr/bin/cat"],
    copies: ["/etc/nginx/mime.types", "/usr/share/nginx/html"],
    directories: ["/etc/nginx", "/usr/share/nginx", "/var/lib/nginx", "/var/log/nginx", "/var/lock"],
    files: { "/etc/nginx/nginx.conf": config, "/etc/nsswitch.conf": "passwd: files\ngroup: files\n" },
    links: { "/bin/sh": "/usr/bin/dash" },
    changes: ['CMD ["/usr/sbin/nginx"]', "EXPOSE 80"],
  });
}
