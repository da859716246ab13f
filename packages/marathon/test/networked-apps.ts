import type { MachineNetwork } from "@mesolite/base";
import { parseAcls } from "@mesolite/http-api";
import { agents, FakeCluster } from "./fake-cluster.ts";

export const machineNetwork: MachineNetwork = {
  range: "10.32.0.0/12",
  subnet: "10.32.0.0/24",
  mtu: 1420,
  bridge: "bridge0",
  leaseSocket: "/leases",
  isolation: true,
  isReady: true,
  machines: [0, 1].map((i) => ({ name: `m${i}`, ip: `192.0.2.${i + 1}`, subnet: `10.32.${i}.0/24`, port: 8444 })),
};

export function on(name: string, labels?: object): object {
  return { mode: "container", name, labels };
}

/** Two machines on a cluster network. */
export class NetworkedApps {
  readonly c: FakeCluster;

  constructor(network: MachineNetwork | "none" = machineNetwork) {
    const urlOf = (i: number) => ({ scheme: "http", address: { ip: `192.0.2.${i + 1}`, port: 5051 } });
    const all = agents(2).map((agent, i) => ({ ...agent, more: { url: urlOf(i) } }));
    this.c = new FakeCluster(all, network === "none" ? {} : { network }).start();
  }

  /** Runs an app. The nth task of the cluster gets the address 10.32.MACHINE.n. */
  run(id: string, machine: number, fields: object = {}): this {
    const { c } = this;
    const before = c.tasks.size;
    const constraints = [["hostname", "IS", `host-${machine}`]];
    const app = { id, cpus: 0.01, mem: 32, constraints, networks: [on("default")], container: { docker: { image: "a" } } };
    const { status, text } = c.http("POST", "/v2/apps", { ...app, ...fields });
    if (status !== 201) throw new Error(text);
    c.advance(6_000);
    for (const [i, [taskId, { info }]] of [...[...c.tasks].entries()].slice(before)) {
      const ip_addresses = [{ ip_address: `10.32.${machine}.${i + 1}` }];
      const network_infos = info.container?.network_infos?.map((one) => ({ ...one, ip_addresses }));
      c.update(taskId, "TASK_RUNNING", { container_status: { network_infos } });
    }
    return this;
  }

  /** Ann deploys to /shop, and Vic may only view it. */
  restrictTo(principal: "ann" | "vic"): this {
    const exec = [{ principals: { values: ["ann"] }, users: { values: ["group:/shop"] } }];
    const acls = parseAcls(
      JSON.stringify({
        permissive: false,
        create_apps: [{ principals: { values: ["ann"] }, apps: { values: ["/shop/%"] } }],
        view_apps: [{ principals: { values: ["ann", "vic"] }, apps: { values: ["/shop/%"] } }],
        launch_nested_container_sessions_as_user: exec,
        launch_nested_container_sessions_under_parent_with_user: exec,
        app_policies: [{ team: "shop", apps: ["/shop", "/shop/%"], users: ["nobody"], default_user: "nobody" }],
      }),
    );
    if (!acls.ok) throw new Error(acls.error);
    Object.assign(this.c.marathon.state.config, { acls: acls.value });
    this.c.principal = principal;
    return this;
  }
}
