import {
  type Draft,
  type Form,
  type FormField,
  type FormPart,
  at,
  autoscale,
  constraints,
  environment,
  listAt,
  map,
  number,
  set,
  text,
  withAutoscalePart,
} from "./form-fields.ts";
import { messages } from "./messages.ts";

/** The form of a pod, analogous to that of an app. It has one part for the pod and one for each container. */
export const podForm: Form = {
  partsOf: (pod) => [
    ...withAutoscalePart(podPart, pod),
    ...containersOf(pod).map((container, i, all) => containerPart(container, i, all.length)),
  ],
  add: { text: messages.addContainer, to: (pod) => ({ ...pod, containers: [...containersOf(pod), newContainer(pod)] }) },
};

export const emptyPod: Draft = {
  id: "/",
  containers: [{ name: "main", resources: { cpus: 0.1, mem: 64 } }],
  scaling: { kind: "fixed", instances: 1 },
};

function containersOf(pod: Draft): readonly Draft[] {
  return listAt(pod, "/containers");
}

function newContainer(pod: Draft): Draft {
  const names = new Set(containersOf(pod).map(({ name }) => name));
  let n = names.size + 1;
  while (names.has(`container-${n}`)) n++;
  return { name: `container-${n}`, resources: { cpus: 0.1, mem: 64 } };
}

const instances: FormField = {
  ...number("instances", "/scaling/instances"),
  write: (pod, typed) => set(number("instances", "/scaling/instances").write(pod, typed), "/scaling/kind", "fixed"),
};

const podPart: FormPart = {
  basics: [text("id", "/id")],
  amounts: [instances],
  rest: [map("labels"), constraints("/scheduling/placement/constraints", partsOfConstraint, packedConstraint), autoscale],
};

function partsOfConstraint({ fieldName, operator, value }: Draft): string[] {
  return [fieldName, operator, value].filter((part) => part !== undefined).map(String);
}

function packedConstraint([fieldName = "", operator = "", value]: readonly string[]): Readonly<Record<string, string>> {
  return { fieldName, operator, ...(value !== undefined && { value }) };
}

function containerPart({ name }: Draft, index: number, count: number): FormPart {
  const path = `/containers/${index}`;
  return {
    title: messages.containerNamed(typeof name === "string" ? name : ""),
    basics: [text("name", `${path}/name`), command(path), image(path), endpoints(path)],
    amounts: [
      number("cpus", `${path}/resources/cpus`),
      number("mem", `${path}/resources/mem`),
      number("disk", `${path}/resources/disk`),
    ],
    rest: [environment(`${path}/environment`, "/secrets"), mounts(path), healthPath(path)],
    ...(count > 1 && { remove: (pod) => syncVolumes({ ...pod, containers: containersOf(pod).filter((_, i) => i !== index) }) }),
  };
}

function command(path: string): FormField {
  return {
    ...text("cmd", `${path}/exec/command/shell`),
    hint: "python3 -m http.server $ENDPOINT_HTTP",
    path: `${path}/exec`,
    // The entered shell command replaces any `argv` command.
    write: (pod, typed) => {
      const { command: _former, ...others } = (at(pod, `${path}/exec`) as Draft | undefined) ?? {};
      return set(pod, `${path}/exec`, typed === "" ? undefined : { ...others, command: { shell: typed } });
    },
  };
}

function image(path: string): FormField {
  return {
    ...text("image", `${path}/image/id`),
    path: `${path}/image`,
    write: (pod, typed) => {
      const former = at(pod, `${path}/image`) as Draft | undefined;
      return set(pod, `${path}/image`, typed === "" ? undefined : { kind: "DOCKER", ...former, id: typed });
    },
  };
}

/**
 * The field for a container's endpoints, with a value such as `http, admin:8080`. Host ports are assigned dynamically, and a
 * container port requires a bridge network.
 */
function endpoints(container: string): FormField {
  const path = `${container}/endpoints`;
  return {
    key: "endpoints",
    kind: "text",
    path,
    read: (pod) =>
      listAt(pod, path)
        .map(({ name, containerPort }) => [name, containerPort].filter((part) => part !== undefined).join(":"))
        .join(", "),
    write: (pod, typed) => {
      const wanted = typed.split(/[\s,]+/).filter((part) => part !== "");
      const found = wanted.map((part) => {
        const [name = "", port] = part.split(":");
        const { containerPort: _former, ...others } = listAt(pod, path).find((one) => one["name"] === name) ?? {
          name,
          hostPort: 0,
        };
        return {
          ...others,
          ...(port !== undefined && port !== "" && { containerPort: Number.isNaN(Number(port)) ? port : Number(port) }),
        };
      });
      return withNetwork(set(pod, path, found.length === 0 ? undefined : found));
    },
  };
}

const bridge = "container/bridge";

function withNetwork(pod: Draft): Draft {
  const isMapped = JSON.stringify(containersOf(pod)).includes('"containerPort":');
  const mode = at(pod, "/networks/0/mode");
  if (isMapped && (mode === undefined || mode === "host")) return set(pod, "/networks", [{ mode: bridge }]);
  return !isMapped && mode === bridge ? set(pod, "/networks", undefined) : pod;
}

/** A field with one mount per line, such as `shared=data`: the name of a volume that containers can share, and its mount path. */
function mounts(container: string): FormField {
  const path = `${container}/volumeMounts`;
  return {
    key: "volumeMounts",
    kind: "lines",
    path,
    read: (pod) =>
      listAt(pod, path)
        .map(({ name, mountPath }) => `${String(name)}=${String(mountPath)}`)
        .join("\n"),
    write: (pod, typed) => {
      const lines = typed.split("\n").filter((line) => line.trim() !== "");
      const found = lines.map((line) => {
        const cut = line.indexOf("=");
        const name = (cut < 0 ? line : line.slice(0, cut)).trim();
        return {
          ...listAt(pod, path).find((one) => one["name"] === name),
          name,
          mountPath: cut < 0 ? "" : line.slice(cut + 1).trim(),
        };
      });
      return syncVolumes(set(pod, path, found.length === 0 ? undefined : found));
    },
  };
}

/**
 * Adds a volume to the pod when a container mounts it, and removes the volume when no container does. Volumes that have settings
 * other than a name are never removed.
 */
function syncVolumes(pod: Draft): Draft {
  const named = containersOf(pod).flatMap((container) => listAt(container, "/volumeMounts"));
  const wanted = new Set(named.map(({ name }) => name));
  const before = listAt(pod, "/volumes");
  const kept = before.filter((volume) => Object.keys(volume).length > 1 || wanted.has(volume["name"]));
  const missing = [...wanted].filter((name) => kept.every((volume) => volume["name"] !== name)).map((name) => ({ name }));
  const volumes = [...kept, ...missing];
  return set(pod, "/volumes", volumes.length === 0 ? undefined : volumes);
}

/** The field for the path of the HTTP health check. By default, the check uses the container's first endpoint. */
function healthPath(container: string): FormField {
  const path = `${container}/healthCheck`;
  return {
    ...text("healthPath", `${path}/http/path`),
    path,
    write: (pod, typed) => {
      if (typed === "") return set(pod, path, undefined);
      const endpoint = at(pod, `${path}/http/endpoint`) ?? at(pod, `${container}/endpoints/0/name`) ?? "http";
      return set(pod, `${path}/http`, { ...(at(pod, `${path}/http`) as Draft | undefined), endpoint, path: typed });
    },
  };
}
