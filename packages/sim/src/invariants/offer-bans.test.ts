import { defaultMasterFlags } from "@mesolite/master";
import { expect, test } from "vitest";
import { type BansView, checkOfferBans } from "./offer-bans.ts";

const agent = { id: "a", info: { hostname: "h" }, connected: true, deactivated: false };

/** Returns a master state with one agent, one executor on it, and one offer for it. */
function view(change: Partial<typeof agent>, more: Partial<BansView> = {}): BansView {
  const agents = new Map([["a", { ...agent, ...change }]]);
  const executors = new Map([["a", new Map([["f", new Map([["e", {}]])]])]]);
  const offers = new Map([["o", { id: "o", agentId: "a" }]]);
  return { agents, executors, offers, flags: defaultMasterFlags, ...more } as unknown as BansView;
}

test.each([
  ["disconnected", view({ connected: false })],
  ["deactivated", view({ deactivated: true })],
  ["not on the whitelist", view({}, { whitelist: new Set(["other"]) })],
  ["full of executors", view({}, { flags: { ...defaultMasterFlags, maxExecutorsPerAgent: 1 } })],
])("a new offer for an agent that is %s is a violation, but an existing offer is not", (_, state) => {
  expect(() => checkOfferBans(state, new Set())).toThrow(/offer o is for agent a/);
  expect(() => checkOfferBans(state, new Set(["o"]))).not.toThrow();
});

test("accepts a new offer for any other agent", () => {
  expect(() => checkOfferBans(view({}, { whitelist: new Set(["h"]) }), new Set())).not.toThrow();
});
