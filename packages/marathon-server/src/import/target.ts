import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { keysOfZkStore, openZkStore, type Put, type Store, ZkElection, type ZkSessions } from "@mesolite/coordination";
import type { Log } from "@mesolite/runtime";
import { makeDir, openStore, StartError } from "@mesolite/service";
import { marathonPaths } from "../coordination-paths.ts";

/** The store from which the new Marathon will load its state. */
export interface Target {
  /** Lists the existing keys without changing anything. */
  keys(): Promise<readonly string[]>;
  /**
   * Atomically replaces the whole contents.
   * @param check called after this process has gained exclusive write access. If it throws, nothing is changed
   */
  write(puts: readonly Put[], check: (keys: readonly string[]) => Promise<void>): Promise<void>;
}

/** The store of --data_dir. */
export function directoryTarget(program: string, dir: string, log: Log): Target {
  const open = (): Promise<Store> => openStore(program, dir, "to", log);
  return {
    keys: async () => {
      if (!existsSync(dir)) return [];
      const store = await open();
      try {
        return [...(await store.load()).keys()];
      } finally {
        await store.close();
      }
    },
    write: async (puts, check) => {
      makeDir(program, "to", dir);
      await replaceAll(await open(), puts, check);
    },
  };
}

/** How long to wait to become the leader. Without other candidates, the election finishes immediately. */
const leadWithinMs = 15_000;

/** The store of --zk, which only a leader can write. */
export function zooKeeperTarget(program: string, sessions: ZkSessions): Target {
  const at = (place: string): string => `${sessions.path}/${place}`;
  return {
    keys: () => keysOfZkStore(sessions, at(marathonPaths.state)),
    write: async (puts, check) => {
      const election = new ZkElection({ sessions, group: at(marathonPaths.group), label: marathonPaths.label });
      try {
        await lead(program, election);
        const fence = (): string | undefined => election.electionNode();
        await replaceAll(await openZkStore({ sessions, root: at(marathonPaths.state), fence }), puts, check);
      } finally {
        await election.resign();
      }
    },
  };
}

async function lead(program: string, election: ZkElection): Promise<void> {
  await election.contend(new TextEncoder().encode(program), () => {});
  for (const endMs = performance.now() + leadWithinMs; !election.mayAct(); await sleep(20))
    if (performance.now() > endMs)
      throw new StartError(`${program}: another Marathon is the leader at the destination: stop it first`);
}

async function replaceAll(store: Store, puts: readonly Put[], check: (keys: readonly string[]) => Promise<void>): Promise<void> {
  try {
    const before = [...(await store.load()).keys()];
    await check(before);
    const wanted = new Set(puts.map(({ key }) => key));
    const gone = before.filter((key) => !wanted.has(key)).map((key): Put => ({ key, value: undefined }));
    await store.commit([...gone, ...puts]);
  } finally {
    await store.close();
  }
}
