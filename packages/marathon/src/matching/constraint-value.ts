import { formatScalar } from "@mesolite/resources";
import type { Attribute, Offer } from "@mesolite/wire";
import type { AgentInfo, Instance } from "../model/instance.ts";

/** The agent properties that constraints can refer to, taken from an offer or from a placed instance. */
export type Place = Omit<AgentInfo, "agentId">;

export function placeOfOffer(offer: Offer): Place {
  const fault = offer.domain?.fault_domain;
  return { host: offer.hostname, region: fault?.region?.name, zone: fault?.zone?.name, attributes: offer.attributes ?? [] };
}

/** Returns an agent's value for a constraint field, or undefined if the agent has no such attribute. */
export function constraintValue(place: Place, field: string): string | undefined {
  switch (field) {
    case "hostname":
    case "@hostname":
      return place.host;
    case "@region":
      return place.region;
    case "@zone":
      return place.zone;
    default: {
      const attribute = place.attributes.find(({ name }) => name === field);
      return attribute && attributeText(attribute);
    }
  }
}

export function constraintValueOfInstance(instance: Pick<Instance, "agent">, field: string): string | undefined {
  return instance.agent && constraintValue(instance.agent, field);
}

function attributeText(attribute: Attribute): string {
  if (attribute.scalar) return formatScalar(attribute.scalar.value);
  if (attribute.ranges) return `[${(attribute.ranges.range ?? []).map((range) => `${range.begin}-${range.end}`).join(",")}]`;
  if (attribute.set) return `{${(attribute.set.item ?? []).join(",")}}`;
  return attribute.text?.value ?? "";
}
