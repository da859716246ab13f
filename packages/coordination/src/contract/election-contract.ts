import { deepEqual, equal } from "node:assert/strict";
import type { Election, Membership } from "../interfaces.ts";
import type { ContractCase } from "./contract-case.ts";

/** The test environment. Every case gets a new, empty group. */
export interface ElectionWorld {
  election(): Election;
  membership(): Membership;
  /** Waits until `condition` is true. Throws after a timeout that suits the implementation. */
  until(condition: () => boolean): Promise<void>;
}

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const text = (data: Uint8Array | undefined): string | undefined => data && new TextDecoder().decode(data);

/** Every implementation of Election and Membership must pass these cases. */
export const electionContract: readonly ContractCase<ElectionWorld>[] = [
  {
    name: "a single candidate becomes the leader, and watchers see its data",
    run: async (world) => {
      const seen: (string | undefined)[] = [];
      const watch = await world.membership().watchLeader((data) => seen.push(text(data)));
      const election = world.election();
      const changes: boolean[] = [];
      await election.contend(bytes("me"), (leading) => changes.push(leading));
      await world.until(() => changes.length > 0 && seen.at(-1) === "me");
      deepEqual(changes, [true]);
      equal(election.mayAct(), true);
      equal(seen[0], undefined);
      watch.stop();
      await election.resign();
    },
  },
  {
    name: "there is at most one leader, and the next candidate takes over when it resigns",
    run: async (world) => {
      const first = world.election();
      const second = world.election();
      const leading = { first: false, second: false };
      await first.contend(bytes("first"), (now) => {
        leading.first = now;
      });
      await world.until(() => leading.first);
      await second.contend(bytes("second"), (now) => {
        leading.second = now;
      });
      equal(leading.second, false);
      const seen: (string | undefined)[] = [];
      const watch = await world.membership().watchLeader((data) => seen.push(text(data)));
      await first.resign();
      await world.until(() => leading.second && seen.at(-1) === "second");
      equal(leading.first, false);
      deepEqual([first.mayAct(), second.mayAct()], [false, true]);
      watch.stop();
      await second.resign();
    },
  },
  {
    name: "a stopped watcher gets no more updates, and resigning without contending is allowed",
    run: async (world) => {
      const seen: (string | undefined)[] = [];
      const watch = await world.membership().watchLeader((data) => seen.push(text(data)));
      await world.until(() => seen.length > 0);
      watch.stop();
      const count = seen.length;
      const election = world.election();
      await election.resign();
      let leads = false;
      await election.contend(bytes("x"), (now) => {
        leads = now;
      });
      await world.until(() => leads);
      equal(seen.length, count);
      await election.resign();
    },
  },
];
