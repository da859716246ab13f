/** Converts the Compose file of a new project as `mesolite apply` does. It reads no file and no variable of this machine. */
import type * as api from "@mesolite/api";
import { err, findPushedImage, sharedImageGroup } from "@mesolite/base";
import * as compose from "@mesolite/compose";
import { releaseSecretsOf } from "@mesolite/compose/release-secrets";

export interface ApiCall {
  readonly target: string;
  /** Makes the request a POST. */
  readonly body?: unknown;
}
export interface ApiReply {
  readonly status: number;
  readonly text: string;
}
/** Sends a request with the permissions of the user. */
export type CallApi = (call: ApiCall) => Promise<ApiReply>;

const file = "compose.yaml";
const needsCli = 'a pasted project has no local files, so use "mesolite apply"';
/** Each image is inspected on the agents. */
const maxServices = 30;
const maxProblems = 100;

/** @throws Error with one line for each problem */
export async function convertPasted({ text, name, group }: api.PastedProject, call: CallApi): Promise<api.Conversion> {
  const given: compose.ComposeInput = {
    files: [{ file, text }],
    workingDirectory: "/",
    projectName: name,
    parentGroup: group,
    environment: {},
    envFiles: [],
    localPathError: `${needsCli}, or a named volume`,
    readFile: (path) => (/^\/?\.env$/.test(path) ? undefined : err(needsCli)),
  };
  const outline = compose.outlineProject(given);
  if (!outline.ok) throw new Error(outline.error);
  const { id } = outline.value;
  if (!/^(\/[a-z\d][a-z\d.-]*)+$/.test(id)) throw new Error(`${id} is not a valid ID`);
  const { variables, mayChange } = await read<api.VariableList>(call, `/v2/variables${id}?values=true`);
  if (!mayChange) throw new Error(`You may not deploy ${id}`);
  const { apps: present } = await read<api.AppList>(call, `/v2/apps?id=${id}/&fields=id`);
  if (present.some((app) => app.id.startsWith(`${id}/`)))
    throw new Error(`${id} exists already. Choose another name, or update it with "mesolite apply"`);

  const stored = new Map(variables.map((one) => [one.name, one.value ?? ""]));
  const { project: draft, ...first } = convert({ ...given, stored, network: {} });
  if (!draft) return { id, ...first };
  const pins = await pinsOf(draft, call);
  const pulling = [...pins.values()].find(({ inspection }) => inspection?.state === "pending")?.reference;
  if (pulling !== undefined) return { id, errors: [], warnings: [], pulling };
  const { project, errors, warnings } = convert({ ...given, stored, ...(await clusterInputOf(draft, pins, call)) });
  if (!project?.origin) return { id, errors, warnings };

  const ports = compose.portRequestsOf(project);
  const planned = ports.length > 0 ? await read<api.PortPlan>(call, "/v2/services::plan", { group: id, ports }) : undefined;
  const { apps, problems } = compose.withPlannedPorts(project, planned?.ports ?? []);
  const { secrets, generated } = releaseSecretsOf([project]);
  const { directory: _, profiles: _profiles, ...origin } = project.origin;
  const release = {
    definitions: [{ id, apps }],
    secrets: Object.fromEntries(secrets),
    initialSecrets: generated,
    projects: { [id]: { ...origin, checkout: [] } },
    copies: project.handovers.map(({ from, to }) => ({ from: from.id, to })),
  };
  return { id, errors, warnings: [...warnings, ...problems.map(compose.problemLine)], release };
}

function convert(input: compose.ComposeInput): api.Conversion & { readonly project: compose.ConvertedProject | undefined } {
  const { project, problems } = compose.convertCompose(input);
  const linesOf = (wanted: string): string[] =>
    problems
      .filter(({ severity }) => severity === wanted)
      .slice(0, maxProblems)
      .map(compose.problemLine);
  return { project, errors: linesOf("error"), warnings: linesOf("warning") };
}

async function pinsOf(
  { group, images }: compose.ConvertedProject,
  call: CallApi,
): Promise<ReadonlyMap<string, compose.PinnedImage>> {
  if (images.size > maxServices) throw new Error(`A pasted project can have ${maxServices} services. Use "mesolite apply"`);
  const built = [...images.values()].find(({ build }) => build);
  if (built)
    throw new Error(
      compose.problemLine({ ...built.position, severity: "error", message: `cannot build the image: ${needsCli}` }),
    );
  const pushed: api.StoredImage[] = [];
  for (const name of [group.id.split("/")[1], sharedImageGroup]) {
    const reply = await call({ target: `/v2/images?name=${name}` });
    if (![403, 404].includes(reply.status)) pushed.push(...(bodyOf(reply) as api.ImageList).images);
  }
  const pins = [...images].map(async ([appId, { name, policy }]): Promise<[string, compose.PinnedImage]> => {
    const { id, role, constraints, secrets, container } = group.apps.find((app) => app["id"] === appId) as api.AppInput;
    let pending: api.ImageInspection | undefined;
    const inspect: compose.Inspect = async (image, forcePullImage = false) => {
      const app = {
        id,
        role,
        constraints,
        secrets,
        container: { type: container?.type, docker: { ...container?.docker, image, forcePullImage } },
      };
      const found = await read<api.ImageInspection>(call, "/v2/images::inspect?locate=true", app);
      if (found.state === "pending") pending = found;
      return found;
    };
    const own = name.includes("@") ? undefined : findPushedImage(pushed, group.id, name);
    // The shared images are for the projects outside all teams.
    const isUsable = own && !(own.isShared && group.id.lastIndexOf("/") > 0);
    const pin = await compose.pinImage(isUsable ? own.reference : name, policy, undefined, inspect);
    return [appId, pending ? { reference: name, inspection: pending } : pin];
  });
  return new Map(await Promise.all(pins));
}

async function clusterInputOf(
  { group: { id, apps }, hasNetworksKey }: compose.ConvertedProject,
  pins: ReadonlyMap<string, compose.PinnedImage>,
  call: CallApi,
): Promise<Pick<compose.ComposeInput, "cluster" | "network">> {
  const { network } = await read<api.Info>(call, "/v2/info");
  if (network?.isReady === false) throw new Error('The cluster network is not ready. "mesolite cluster status" shows why');
  const labelled = compose.withRouterLabels(apps);
  const others = hasNetworksKey || labelled.length > 0 ? (await read<api.AppList>(call, "/v2/apps")).apps : [];
  const { volumes } = await read<{ volumes: readonly api.Volume[] }>(call, `/v2/volumes?app=/${id.split("/")[1]}`);
  const images = new Map([...pins].flatMap(([appId, { inspection }]) => (inspection ? [[appId, inspection] as const] : [])));
  const usedByOthers = new Set(others.flatMap(({ networks }) => networks.flatMap(({ name }) => name ?? [])));
  const traefikApp = compose.findTraefik(id, labelled, others);
  return {
    network: network && { isolation: network.isolation, usedByOthers },
    cluster: { apps: new Map(), volumes, images, pins, traefikApp },
  };
}

async function read<Body>(call: CallApi, target: string, body?: unknown): Promise<Body> {
  return bodyOf(await call({ target, body })) as Body;
}

function bodyOf({ status, text }: ApiReply): unknown {
  const body = JSON.parse(text) as { message?: string; details?: readonly { path: string; errors: readonly string[] }[] };
  if (status === 200) return body;
  throw new Error([body.message, ...(body.details ?? []).map(({ path, errors }) => `${path}: ${errors.join(", ")}`)].join("\n"));
}
