import { containsResources, failedPartAttributes, formatResources, gpuModelAttributeName, hasMarker } from "@mesolite/resources";
import { AgentInfo, type Attribute } from "@mesolite/wire";
import type { AgentConfig } from "../state/config.ts";

/**
 * Checks whether an agent that registered as `registered` may continue as `configured`. The failure or the return of an
 * optional part is not a reconfiguration.
 * @returns a description of a change that the policy forbids, or undefined if there is none
 */
export function forbiddenChange(
  policy: AgentConfig["reconfigurationPolicy"],
  registered: AgentInfo,
  configured: AgentInfo,
): string | undefined {
  const ignoresGpus = [registered, configured].some((info) => hasMarker(info, failedPartAttributes.gpus));
  const [previous, current] = [withoutFailures(registered, ignoresGpus), withoutFailures(configured, ignoresGpus)];
  switch (policy) {
    case "any":
      return undefined;
    case "additive":
      return identityChange(previous, current) ?? shrunk(previous, current);
    case "equal":
      return identityChange(previous, current) ?? changed(previous, current);
  }
}

function withoutFailures({ attributes = [], resources = [], ...info }: AgentInfo, ignoresGpus: boolean): AgentInfo {
  return {
    ...info,
    attributes: attributes.filter(
      ({ name }) => name !== gpuModelAttributeName && !Object.values(failedPartAttributes).some((marker) => marker.name === name),
    ),
    resources: resources.filter(({ name }) => !ignoresGpus || name !== "gpus"),
  };
}

function identityChange(previous: AgentInfo, current: AgentInfo): string | undefined {
  if (previous.hostname !== current.hostname) return `the hostname was ${previous.hostname} and is now ${current.hostname}`;
  if (previous.port !== current.port) return `the port was ${previous.port} and is now ${current.port}`;
  if (previous.domain && text({ domain: previous.domain }) !== text({ domain: current.domain })) return "the domain changed";
  return undefined;
}

/** Resources may grow and attributes may be added, but nothing may be removed. */
function shrunk(previous: AgentInfo, current: AgentInfo): string | undefined {
  if (!containsResources(current.resources ?? [], previous.resources ?? [])) return resourcesChange(previous, current);
  const missing = (previous.attributes ?? []).find(
    (attribute) => !(current.attributes ?? []).some((now) => sameAttribute(attribute, now)),
  );
  return missing && `attribute ${missing.name} changed or disappeared`;
}

function changed(previous: AgentInfo, current: AgentInfo): string | undefined {
  const sameResources =
    containsResources(current.resources ?? [], previous.resources ?? []) &&
    containsResources(previous.resources ?? [], current.resources ?? []);
  if (!sameResources) return resourcesChange(previous, current);
  if (text({ attributes: previous.attributes }) !== text({ attributes: current.attributes })) return "the attributes changed";
  return text({ domain: previous.domain }) === text({ domain: current.domain }) ? undefined : "the domain changed";
}

function resourcesChange(previous: AgentInfo, current: AgentInfo): string {
  return `the resources were ${formatResources(previous.resources ?? [])} and are now ${formatResources(current.resources ?? [])}`;
}

function sameAttribute(a: Attribute, b: Attribute): boolean {
  return text({ attributes: [a] }) === text({ attributes: [b] });
}

function text(part: Pick<AgentInfo, "attributes" | "domain">): string {
  return AgentInfo.toJsonText({ hostname: "", ...part });
}
