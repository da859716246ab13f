// The changes that a deployer makes to the files. Each row is an action, and is also combined with Ctrl-C, faults and rollbacks.
import { drawSecret, hasUploads } from "./checkout.ts";
import type { Kind, Mount, Project, Service } from "./model.ts";
import type { Random } from "./random.ts";

/** Changes a copy of the project, or leaves it alone if the edit does not apply to it. */
export type Edit = (project: Project, random: Random) => void;

export const edits = {
  "edit-service": (project, random) => {
    pickService(project, random).setting = random.word("setting");
  },
  "edit-code": (project, random) => {
    project.code = random.word("code");
  },
  "edit-variable": ({ variable }, random) => {
    variable.value = random.word("key");
  },
  "edit-secret": (project, random) => {
    project.secret = drawSecret(project.secret.name, random);
  },
  "edit-replicas": (project, random) => {
    const service = pickService(project, random);
    service.replicas = service.replicas === 1 ? 2 : 1;
  },
  "add-photo": ({ services, photos }, random) => {
    if (hasUploads(services)) photos.push(random.word("photo"));
  },
  "fresh-checkout": (project) => {
    project.photos = [];
  },
  "rename-service": (project, random) => {
    const service = pickService(project, random);
    service.name = random.word(service.id);
  },
  "rename-variable": ({ variable }, random) => {
    variable.name = random.word("KEY");
  },
  "rename-secret": (project, random) => {
    const { value } = project.secret;
    project.secret = { name: random.word("password"), file: value, value };
  },
  "rename-volume": editMount(["named", "perReplica", "byHostName"], (random) => ({ source: random.word("volume") })),
  "rename-path": editMount(["uploads", "sources", "file"], (random) => ({ source: random.word("path") })),
  "rename-target": editMount(
    ["named", "anonymous", "perReplica", "byHostName", "uploads", "sources", "file", "hostPath"],
    (random) => ({
      target: random.word("/mnt/target"),
    }),
  ),
  "name-volume": editMount(["anonymous", "image"], (random) => ({ kind: "named", source: random.word("volume") })),
} satisfies Record<string, Edit>;

export function edited(project: Project, random: Random, ...changes: readonly Edit[]): Project {
  const copy = structuredClone(project);
  for (const change of changes) change(copy, random);
  return copy;
}

export function serviceOf({ services }: Project, id: Service["id"]): Service {
  return services.find((service) => service.id === id) as Service;
}

/** Prefers the services with data. */
export function pickService(project: Project, random: Random): Service {
  return serviceOf(project, random.pick(["db", "db", "app", "app", "web"] as const));
}

function editMount(kinds: readonly Kind[], change: (random: Random) => Partial<Mount>): Edit {
  return ({ services }, random) => {
    const mount = random.pick(services.flatMap(({ mounts }) => mounts).filter(({ kind }) => kinds.includes(kind)));
    if (mount) Object.assign(mount, change(random));
  };
}
