import type { Objection, ProjectOrigin, ReleaseSteps } from "@mesolite/api";
import type { ConvertedProject } from "@mesolite/compose";
import { releaseSecretsOf } from "@mesolite/compose/release-secrets";
import type { Definition } from "./read-definitions.ts";
import { containsCommit } from "../compose/contains-commit.ts";
import { otherProjectId } from "../compose/project-options.ts";
import { identifyCheckout } from "../compose/identify-checkout.ts";
import { sourcesOf } from "../compose/recorded-sources.ts";

/**
 * Returns a request that also carries the secrets and origins of the Compose projects, so that Marathon stores everything or
 * nothing. Returns undefined if no definition is a project.
 */
export function releaseRequestOf(file: string, parts: readonly Definition[], dataFrom?: string): Definition | undefined {
  const projects = parts.flatMap(({ project }) => project ?? []);
  if (projects.length === 0) return undefined;
  const { secrets, generated } = releaseSecretsOf(projects);
  const checkouts = projects.flatMap((project) => checkoutOf(project) ?? []);
  const steps: ReleaseSteps = {
    copies: projects.flatMap(({ handovers }) => handovers.map(({ from, to }) => ({ from: from.id, to }))),
    dataFrom: dataFrom === undefined ? undefined : otherProjectId(dataFrom, projects[0]!.group.id),
    isolateLater: projects.flatMap(({ input }) => input.network?.isolateLater ?? []),
  };
  const textWith = (objections: readonly Objection[]): string => {
    const fields = JSON.stringify({
      keep: projects.flatMap(({ inactive }) => inactive),
      secrets: Object.fromEntries(secrets),
      initialSecrets: generated,
      projects: Object.fromEntries(checkouts.map(({ id, originFor }) => [id, originFor(objections)])),
      ...steps,
    });
    return `{"definitions":[${parts.map(({ text }) => text).join(",")}],${fields.slice(1)}`;
  };
  return {
    file,
    text: textWith([]),
    textWith,
    route: {
      path: "/v2/releases",
      method: "POST",
      isOurs: (id) => parts.some(({ route }) => route?.isOurs(id)),
    },
  };
}

interface Checkout {
  readonly id: string;
  /** Adds the deployed commits that the objections name, if Git finds them in the checkout. They stay for later calls. */
  readonly originFor: (objections: readonly Objection[]) => ProjectOrigin;
}

function checkoutOf({ group: { id }, origin, input }: ConvertedProject): Checkout | undefined {
  if (!origin) return undefined;
  const { directory, profiles, ...fromFiles } = origin;
  const sources = sourcesOf(input, directory, profiles);
  const { history = [], ...checkout } = identifyCheckout(directory, sources.files);
  const isContained = new Map<string, boolean>();
  const originFor: Checkout["originFor"] = (objections) => {
    const deployed = objections.find((one) => one.id === id && one.revision)?.revision;
    if (deployed && checkout.revision && !isContained.has(deployed.commit))
      isContained.set(deployed.commit, containsCommit(directory, checkout.revision, deployed));
    const found = [...isContained.keys()].filter((commit) => isContained.get(commit));
    return { ...fromFiles, ...checkout, sources, history: [...history, ...found] };
  };
  return { id, originFor };
}
