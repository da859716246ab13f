import { relative } from "node:path";
import type { ReleaseSteps } from "@mesolite/api";
import { releaseSecretsOf } from "@mesolite/compose/release-secrets";
import type { Definition } from "./read-definitions.ts";
import { identifyCheckout } from "../compose/identify-checkout.ts";

/**
 * Returns a request that also carries the secrets and origins of the Compose projects, so that Marathon stores everything or
 * nothing. Returns undefined if no definition is a project.
 */
export function releaseRequestOf(file: string, parts: readonly Definition[]): Definition | undefined {
  const projects = parts.flatMap(({ project }) => project ?? []);
  if (projects.length === 0) return undefined;
  const { secrets, generated } = releaseSecretsOf(projects);
  const origins = projects.flatMap(({ group, origin, input }) => {
    const files = input.files.map((one) => relative(origin?.directory ?? ".", one.file));
    return origin ? [[group.id, { ...origin, directory: undefined, ...identifyCheckout(origin.directory, files) }] as const] : [];
  });
  const steps: ReleaseSteps = {
    copies: projects.flatMap(({ handovers }) => handovers.map(({ from, to }) => ({ from: from.id, to }))),
    isolateLater: projects.flatMap(({ input }) => input.network?.isolateLater ?? []),
  };
  const fields = JSON.stringify({
    keep: projects.flatMap(({ inactive }) => inactive),
    secrets: Object.fromEntries(secrets),
    initialSecrets: generated,
    projects: Object.fromEntries(origins),
    ...steps,
  });
  return {
    file,
    text: `{"definitions":[${parts.map(({ text }) => text).join(",")}],${fields.slice(1)}`,
    route: {
      path: "/v2/releases",
      method: "POST",
      isOurs: (id) => parts.some(({ route }) => route?.isOurs(id)),
    },
  };
}
