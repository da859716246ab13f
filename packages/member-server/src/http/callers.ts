import { timingSafeEqual } from "node:crypto";
import type { Secrets } from "@mesolite/http-api";
import {
  machinePrincipal,
  marathonPrincipal,
  rootPrincipal,
  suspendedText,
  teamNamesOf,
  unexpired,
  userOf,
} from "@mesolite/membership";
import { sha256 } from "../machine/certificates.ts";
import { derivedPassword, type Purpose } from "../machine/derived-secrets.ts";
import type { Identity } from "../machine/identity.ts";
import { acceptedKeys } from "../machine/key-generations.ts";
import type { Replica } from "../store/replica.ts";
import type { Caller } from "./route.ts";

interface Account extends Pick<Caller, "role">, Partial<Pick<Caller, "groups" | "projects">> {
  readonly hashes: readonly string[];
  readonly suspendedText?: string | undefined;
}

const noHash = "-".repeat(64);

function matches(secret: Uint8Array, account: Account | undefined): boolean {
  const given = Buffer.from(sha256(secret));
  return (account?.hashes ?? [noHash]).some((one) => timingSafeEqual(given, Buffer.from(one)));
}

/** The principals that the member daemon accepts. They come from the replica, so authentication works without a quorum. */
export class Callers implements Secrets {
  readonly #identity: Identity;
  readonly #replica: Replica;

  constructor(identity: Identity, replica: Replica) {
    this.#identity = identity;
    this.#replica = replica;
  }

  accepts(principal: string, secret: Uint8Array): boolean {
    const found = this.#find(principal);
    return matches(secret, found) && found?.suspendedText === undefined;
  }

  suspensionOf(principal: string, secret: Uint8Array): string | undefined {
    const found = this.#find(principal);
    return matches(secret, found) ? found?.suspendedText : undefined;
  }

  callerOf(principal: string): Caller | undefined {
    const found = this.#find(principal);
    const groups = found?.groups ?? [];
    return found && { principal, role: found.role, groups, teams: teamNamesOf({ groups }), projects: found.projects };
  }

  #find(principal: string): Account | undefined {
    const { config, access, keys } = this.#identity;
    if (principal === machinePrincipal(config.name)) return { role: "machine", hashes: access.secrets.map(sha256) };
    if (!keys) return undefined; // No other password may be sent to an agent machine.
    const hashesOf = (purpose: Purpose): string[] => acceptedKeys(keys).map((one) => sha256(derivedPassword(one, purpose)));
    const { machines, users } = this.#replica.state;
    if (principal === marathonPrincipal) return { role: "machine", hashes: hashesOf("marathon") };
    const master = this.#replica.view.masters.find(({ name }) => rootPrincipal(name) === principal);
    if (master) return { role: "admin", hashes: hashesOf(`root/${master.id}`) };
    const machine = machines.find(({ name }) => machinePrincipal(name) === principal);
    if (machine) return { role: "machine", hashes: hashesOf(`machine/${machine.id}`) };
    const [user] = unexpired(
      users.filter(({ name }) => name === principal),
      Date.now(),
    );
    return (
      user && {
        ...userOf(user),
        projects: user.token?.projects,
        suspendedText: suspendedText(user),
        hashes: [user, ...(user.sessions ?? [])].map(({ passwordSha256 }) => passwordSha256),
      }
    );
  }
}
