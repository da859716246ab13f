/** The master's reasons for not making offers, in the UI's language. */
import type { AgentOffers, OfferChange, ReasonCount, RoleOffers } from "@mesolite/api";
import * as zh from "./offers-zh.ts";
import { translate } from "./translate.ts";

export const roleOffersText = (role: RoleOffers): string => translate(role, role.text, zh.roleOffers);
export const reasonCountText = (count: ReasonCount): string => translate(count, count.text, zh.reasonCount);
export const agentOffersText = (agent: AgentOffers): string => translate(agent, agent.text, zh.agentOffers);

export function offerChangeTexts(agent: AgentOffers): string[] {
  const toChinese = (change: OfferChange): string | undefined => zh.offerChange(change, agent);
  return agent.changeTexts.map((text, i) => translate(agent.changes[i], text, toChinese));
}
