import { labelsWith, type MachineNetwork, type Random } from "@mesolite/base";
import type { Acls } from "@mesolite/http-api";
import type { MarathonState } from "@mesolite/marathon";
import { simulatedRange } from "../containers/address-leases.ts";
import { grantedNetwork, networksVariable } from "../invariants/network-members.ts";
import type { MarathonOperator } from "./marathon-operator.ts";

/** All simulated agents have the same IP address, so Marathon sees them as one machine. */
export const machineNetwork: MachineNetwork = {
  range: simulatedRange,
  subnet: simulatedRange,
  mtu: 1420,
  bridge: "sim",
  leaseSocket: "/sim/leases",
  isolation: true,
  isReady: true,
  machines: [{ name: "sim", ip: "127.0.0.1", subnet: simulatedRange }],
};

export function teamAcls(isGranted: boolean): Acls {
  const networks = ["container/bridge", ...(isGranted ? [grantedNetwork] : [])];
  return { permissive: true, rules: {}, appPolicies: [{ apps: ["/team/%"], team: "team", users: ["app"], networks }] };
}

/** Names in a definition, with the IDs that they stand for. The empty list stands for Docker's bridge. */
const choices: readonly Readonly<Record<string, string>>[] = [
  {},
  { back: "/team/shop/back" },
  { front: "/team/shop/front", "/team/proxy": "/team/proxy" },
  { back: "/team/shop/back", [grantedNetwork]: grantedNetwork },
];

/** Moves an app, an app with a volume, a command or a pod to other networks, or restarts an app that stays on `grantedNetwork`. */
export function actOnNetworks(random: Random, state: MarathonState | undefined, operator: MarathonOperator): void {
  const name = random.pick(["web", "db", "pod", "consumer", "command"]);
  const id = `/team/shop/${name}`;
  if (!state || state.deployments.ofApp(id).length > 0) return;
  const choice =
    name === "consumer"
      ? choices.at(-1)!
      : random.pick(name === "command" ? [{ "@team": "/team/default" }, ...choices.slice(1)] : choices);
  const named = Object.keys(choice).map((network) => ({ mode: "container", name: network }));
  const common = { id, user: "app", networks: named.length > 0 ? named : [{ mode: "container/bridge" }] };
  const env = { [networksVariable]: Object.values(choice).join() };
  const [path, body] =
    name === "pod" ? ["/v2/pods", { ...common, ...pod, environment: env }] : ["/v2/apps", { ...common, ...appOf(name), env }];
  if (!state.root.apps.has(id)) operator.write("create", id, { method: "POST", path, body });
  else if (name === "consumer") operator.write("restart", id, { method: "POST", path: `${path}${id}/restart` });
  else operator.write("update", id, { method: "PUT", path: `${path}${id}`, body });
}

/** Deploys a project on Docker's bridge, or moves it to the cluster network in two steps. */
export function moveProject(id: string, state: MarathonState | undefined, operator: MarathonOperator): void {
  const ids = [`${id}/front`, `${id}/back`];
  const mode = state?.root.apps.get(`${id}/front`)?.networks[0]?.mode;
  if (!state || mode === "container") return;
  const apps = ids.map((appId) => ({
    ...appOf(appId),
    id: appId,
    user: "app",
    networks: [mode ? { mode: "container", name: "default" } : { mode: "container/bridge" }],
    env: { [networksVariable]: mode ? `${id}/default` : "" },
  }));
  const body = { definitions: [{ id, apps }], isolateLater: mode ? ids : [] };
  operator.write("reapply", "*", { method: "POST", path: "/v2/releases", body });
}

const resources = { cpus: 0.01, mem: 8 };

const pod = {
  containers: ["a", "b"].map((name) => ({
    name,
    resources,
    image: { kind: "DOCKER", id: "app" },
    exec: { command: { shell: "run" } },
  })),
  scheduling: { backoff: { maxLaunchDelay: 60 } },
};

function appOf(name: string): object {
  const runtime = name === "command" ? { type: "MESOS" } : { type: "DOCKER", docker: { image: "app" } };
  const volumes = name === "db" || name === "command" ? [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }] : [];
  return {
    ...resources,
    cmd: "run",
    instances: 2,
    labels: name === "web" || name === "command" ? {} : labelsWith({ composeService: name }),
    maxLaunchDelaySeconds: 60,
    container: { ...runtime, portMappings: [{ containerPort: 80 }], volumes },
    healthChecks: name === "web" ? [{ protocol: "TCP", intervalSeconds: 10, timeoutSeconds: 5 }] : [],
  };
}
