import { labelsWith, type Random } from "@mesolite/base";
import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";
import type { MarathonOperator } from "./marathon-operator.ts";

/** Its name starts with that of another project, which its expiry must leave alone. */
const [id, secret] = ["/shop-pr", "shop-pr/key"];
const web = { id: `${id}/web`, cmd: "preview", cpus: 0.1, mem: 16, instances: 2, labels: labelsWith({ composeService: "web" }) };

/** Applies, stops or starts a preview. It always has its expiry and its secret, and knows its number of instances. */
export function changePreview(operator: MarathonOperator, draw: Random, { root, projects, secrets }: MarathonState): void {
  const app = root.apps.get(web.id);
  if (app && !(projects.expiries.get(id) && secrets.has(secret)))
    throw new Violation("releases", `${id} has lost its expiry or its secret`);
  if (app && (projects.stopped.get(web.id) ?? app).instances !== web.instances)
    throw new Violation("releases", `${web.id} has lost its number of instances`);
  const origin = {
    namedBy: "command",
    checkout: [],
    files: [],
    fixedVolumes: [],
    services: {},
    expiresInSeconds: 1 + draw.int(200),
  };
  const apps = [{ ...web, env: { KEY: { secret: "key" } }, secrets: { key: { source: secret } } }];
  const request = app
    ? { path: `/v2/projects${id}/${draw.pick(["stop", "start"])}`, body: {} }
    : {
        path: "/v2/releases",
        body: { definitions: [{ id, apps }], secrets: { [secret]: { value: "1" } }, projects: { [id]: origin } },
      };
  operator.write("reapply", "*", { method: "POST", query: { force: ["true"] }, ...request }, (status) => {
    if (status === 400 || status === 422) throw new Violation("releases", `${request.path} of the preview is invalid`);
  });
}

export function checkPreviewExpired({ root, projects, secrets }: MarathonState): void {
  if (root.apps.has(web.id) || secrets.has(secret) || projects.expiries.get(id) || projects.stopped.get(web.id))
    throw new Violation("releases", `a part of ${id} has outlived its expiry`);
}
