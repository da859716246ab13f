// Draws a project, and renders it as the files of a deployer's checkout.
import { boxImage, hostPath, registry } from "./cluster.ts";
import type { Kind, Mount, Project, Service } from "./model.ts";
import type { Random } from "./random.ts";

/** The content of each file, by its relative path. */
export type Files = Readonly<Record<string, string>>;

/** Each project has only some kinds of mounts, because a refusal that one kind causes would hide the faults of the others. */
export function drawProject(name: string, random: Random): Project {
  const some = (...kinds: Kind[]): Kind[] => random.shuffled(kinds).slice(0, 1 + random.below(3));
  const service = (id: Service["id"], kinds: readonly Kind[]): Service => ({
    id,
    name: id,
    replicas: 1,
    setting: "first",
    mounts: kinds.map((kind) => ({ id: kind, kind, source: kind.toLowerCase(), target: `/mnt/${kind.toLowerCase()}` })),
  });
  const services = [
    service("web", []),
    service("db", some("named", "anonymous", "image", "perReplica", "byHostName")),
    service("app", some("uploads", "sources", "file", "hostPath")),
  ];
  return {
    name,
    services,
    photos: hasUploads(services) ? ["photo"] : [],
    code: "first",
    image: "first",
    variable: { name: "API_KEY", value: random.word("key") },
    secret: drawSecret("password", random),
  };
}

export function hasUploads(services: readonly Service[]): boolean {
  return services.some(({ mounts }) => mounts.some(({ kind }) => kind === "uploads"));
}

export function drawSecret(name: string, random: Random): Project["secret"] {
  const value = random.word("secret");
  return { name, file: value, value };
}

export function movingTag(directory: string): string {
  return `${registry}/${directory}:latest`;
}

/** @param directory the name of the checkout's directory, which is the project's name unless the file has another */
export function filesOf(project: Project, directory: string): Files {
  const { name, services, secret, variable } = project;
  const mounts = services.flatMap((service) => service.mounts);
  const definitions = {
    ...Object.fromEntries(services.map((service) => [service.name, definitionOf(service, project, directory)])),
    ...project.otherServices,
  };
  const lines = [
    name === directory ? "# The name of the directory is the name of the project." : `name: ${name}`,
    `volumes: ${JSON.stringify(Object.assign({}, ...mounts.map(declarationOf)))}`,
    `secrets: ${JSON.stringify({ [secret.name]: { file: "secret.txt" } })}`,
    "services:",
    ...Object.entries(definitions).map(([key, definition]) => `  ${key}: ${JSON.stringify(definition)}`),
  ];
  return {
    "compose.yaml": lines.join("\n"),
    ".env": `${variable.name}=${variable.value}`,
    "secret.txt": secret.file,
    "site/code": project.code,
    ...Object.assign({}, ...mounts.map((mount) => contentOf(mount, project))),
  };
}

/** Returns the shell commands that turn one checkout into another. */
export function editCommands(before: Files, after: Files): string[] {
  const removals = Object.keys(before).flatMap((path) => (path in after ? [] : [`rm ${path}`]));
  const writes = Object.entries(after).flatMap(([path, text]) => {
    const [oldLines, lines] = [before[path]?.split("\n"), text.split("\n")];
    if (lines.length > 1 && oldLines?.length === lines.length)
      return lines.flatMap((line, index) => (line === oldLines[index] ? [] : [`sed -i '${index + 1}c\\${line}' ${path}`]));
    const mkdir = !oldLines && path.includes("/") ? `mkdir -p ${path.split("/")[0]}; ` : "";
    return text === before[path] ? [] : [`${mkdir}echo '${text}' > ${path}`];
  });
  return [...removals, ...writes];
}

function definitionOf({ id, replicas, setting, mounts, keys }: Service, project: Project, directory: string): object {
  return {
    image: id === "db" ? movingTag(directory) : boxImage,
    ...(replicas !== 1 && { scale: replicas }),
    environment: { SETTING: setting, ...(id === "web" && { VARIABLE: `\${${project.variable.name}}` }) },
    volumes: id === "web" ? ["./site:/site:ro"] : mounts.flatMap(entryOf),
    ...(id === "web" && { secrets: [project.secret.name] }),
    ...keys,
  };
}

function entryOf({ kind, source, target }: Mount): string[] {
  if (kind === "image") return [];
  if (kind === "anonymous") return [target];
  if (kind === "hostPath") return [`${hostPath}:${target}`];
  return [`${["uploads", "sources", "file"].includes(kind) ? "./" : ""}${source}:${target}`];
}

function declarationOf({ kind, source }: Mount): object {
  if (kind === "perReplica") return { [source]: { "x-mesolite": { perReplica: true } } };
  return kind === "named" || kind === "byHostName" ? { [source]: {} } : {};
}

function contentOf({ kind, source }: Mount, { code, photos }: Project): Files {
  if (kind === "sources") return { [`${source}/code`]: code, [`${source}/app.log`]: "local" };
  if (kind === "uploads") return Object.fromEntries(["index", ...photos].map((name) => [`${source}/${name}`, name]));
  return kind === "file" ? { [source]: "local" } : {};
}
