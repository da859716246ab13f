import { labelsWith, type Random } from "@mesolite/base";
import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";
import type { MarathonOperator } from "./marathon-operator.ts";

const id = "/guarded";
const web = { id: `${id}/web`, cpus: 0.1, mem: 16, instances: 1, labels: labelsWith({ composeService: "web" }) };

function releaseFrom(branch: string, cmd: string): object {
  const revision = { commit: cmd, branch, hasChanges: false };
  return {
    definitions: [{ id, apps: [{ ...web, cmd: `${branch} ${cmd}` }] }],
    projects: { [id]: { namedBy: "command", checkout: [], files: [], fixedVolumes: [], services: {}, revision } },
  };
}

/** Protects a project, and then releases it from its branch and from elsewhere, rolls it back and removes it. */
export class ProtectionOperator {
  #isAcknowledged = false;
  #sent = 0;

  act(operator: MarathonOperator, draw: Random, state: MarathonState): void {
    this.check(state);
    const send = (method: "POST" | "PUT" | "DELETE", path: string, body: object, done?: (status?: number) => void): void =>
      operator.write("reapply", "*", { method, path, query: { force: ["true"] }, body }, done);
    const cmd = String(++this.#sent);
    if (!state.root.apps.has(web.id)) return send("POST", "/v2/releases", releaseFrom("main", cmd));
    if (!this.#isAcknowledged)
      return send(
        "PUT",
        `/v2/projects${id}/protection`,
        { branch: "main" },
        (status) => (this.#isAcknowledged ||= status === 200),
      );
    draw.pick([
      () => send("POST", "/v2/releases", releaseFrom("main", cmd)),
      () => send("POST", "/v2/releases", releaseFrom("feature", cmd)),
      () => send("PUT", `/v2/apps${web.id}`, { ...web, cmd: `by hand ${cmd}` }),
      () => send("POST", `/v2/releases${id}/rollback`, {}),
      () => send("DELETE", `/v2/groups${id}`, {}),
    ])();
  }

  /** A protection that Marathon has acknowledged lasts, and only code from the branch is ever deployed. */
  check({ root, projects }: MarathonState): void {
    if (this.#isAcknowledged && !projects.get(id)?.protection) throw new Violation("releases", `${id} has lost its protection`);
    const cmd = root.apps.get(web.id)?.cmd;
    if (cmd?.startsWith("main ") === false) throw new Violation("releases", `the protected project ${id} runs "${cmd}"`);
  }
}
