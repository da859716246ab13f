import {
  type Draft,
  type Form,
  type FormField,
  type FormPart,
  at,
  autoscale,
  constraints,
  editedItems,
  environment,
  linesOf,
  listAt,
  map,
  number,
  numberOf,
  quoted,
  set,
  setList,
  text,
  unquoted,
  withAutoscalePart,
  wordsOf,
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
    ...(count > 1 && {
      remove: (pod) => syncVolumes(pod, { ...pod, containers: containersOf(pod).filter((_, i) => i !== index) }),
    }),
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
  const show = ({ name, containerPort }: Draft): string => [name, containerPort].filter((part) => part !== undefined).join(":");
  return {
    key: "endpoints",
    kind: "text",
    path,
    read: (pod) => listAt(pod, path).map(show).join(", "),
    write: (pod, typed) => {
      const before = listAt(pod, path);
      const found = editedItems(before, wordsOf(typed), show, (part, former) => {
        const [name = "", port] = part.split(":");
        const { containerPort: _port, ...others }: Draft = before.find((one) => one["name"] === name) ??
          former ?? { hostPort: 0 };
        return { ...others, name, ...(port && { containerPort: numberOf(port) }) };
      });
      const mode = at(pod, "/networks/0/mode") ?? "host";
      const needsBridge = mode === "host" && found.some((one) => "containerPort" in one && !before.includes(one));
      return setList(needsBridge ? set(pod, "/networks", [{ mode: "container/bridge" }]) : pod, path, found);
    },
  };
}

/** A field with one mount per line, such as `shared=data`: the name of a volume that containers can share, and its mount path. */
function mounts(container: string): FormField {
  const path = `${container}/volumeMounts`;
  const show = ({ name, mountPath }: Draft): string => `${String(name)}=${quoted(String(mountPath), /^\s|\s$/)}`;
  const parse = (line: string, former: Draft | undefined): Draft => {
    const [name = "", ...rest] = line.split("=");
    return { ...former, name: name.trim(), mountPath: unquoted(rest.join("=").trim()) };
  };
  return {
    key: "volumeMounts",
    kind: "lines",
    path,
    read: (pod) => listAt(pod, path).map(show).join("\n"),
    write: (pod, typed) => syncVolumes(pod, setList(pod, path, editedItems(listAt(pod, path), linesOf(typed), show, parse))),
  };
}

/**
 * Adds a volume to the pod when a container mounts it, and removes the volume with its last mount. Volumes that have settings
 * other than a name are never removed.
 */
function syncVolumes(before: Draft, pod: Draft): Draft {
  const mountedIn = (one: Draft): Set<unknown> =>
    new Set(containersOf(one).flatMap((container) => listAt(container, "/volumeMounts").map(({ name }) => name)));
  const [earlier, wanted] = [mountedIn(before), mountedIn(pod)];
  const kept = listAt(pod, "/volumes").filter(
    ({ name, ...settings }) => Object.keys(settings).length > 0 || wanted.has(name) || !earlier.has(name),
  );
  const missing = [...wanted].filter((name) => kept.every((volume) => volume["name"] !== name)).map((name) => ({ name }));
  return setList(pod, "/volumes", [...kept, ...missing]);
}

/** The field for the path of the HTTP health check. By default, the check uses the container's first endpoint. */
function healthPath(container: string): FormField {
  const path = `${container}/healthCheck`;
  return {
    ...text("healthPath", `${path}/http/path`),
    path,
    write: (pod, typed) => {
      if (typed === "") return at(pod, `${path}/http`) === undefined ? pod : set(pod, path, undefined);
      const endpoint = at(pod, `${path}/http/endpoint`) ?? at(pod, `${container}/endpoints/0/name`) ?? "http";
      return set(pod, `${path}/http`, { ...(at(pod, `${path}/http`) as Draft | undefined), endpoint, path: typed });
    },
  };
}
