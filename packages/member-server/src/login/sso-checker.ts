import type { ClusterWarning } from "@mesolite/api";
import { errorMessage, ok } from "@mesolite/base";
import { type SsoCheck, withoutUnconfirmed, withSsoCheck } from "@mesolite/membership";
import { decodeValue, encryptValue } from "../settings/encrypted-values.ts";
import type { SettingsContext } from "../settings/survey-settings.ts";
import { loginSettings } from "./login-settings.ts";
import type { Grant } from "./sso-provider.ts";

/** These share one write. A provider may replace a refresh token at each use, so a crash before the write costs each a login. */
const batchSize = 20;

/**
 * Asks the identity provider about each person, because it does not tell the cluster when one leaves. Only one master does that: a
 * provider takes the second use of a refresh token for a theft.
 */
export class SsoChecker {
  readonly #context: SettingsContext;
  /** The responses that are not stored yet, by the token that was used. */
  readonly #unsaved = new Map<string, SsoCheck>();
  #checkedAtMs = -Infinity;
  #problem: string | undefined;

  constructor(context: SettingsContext) {
    this.#context = context;
  }

  get intervalMs(): number {
    return 1_000 * Number(loginSettings(this.#context)("check_seconds"));
  }

  /** Every user can read the status, and the provider's error may name a person. */
  warnings(): ClusterWarning[] {
    if (this.#problem === undefined) return [];
    const text = `The identity provider cannot confirm who still has access. People whom it has not confirmed for ${loginSettings(this.#context)("unconfirmed_hours")} hours are suspended, with their tokens. The log of the member daemon has the error`;
    return [{ code: "ssoFailing", text }];
  }

  async checkIfDue(signal: AbortSignal): Promise<void> {
    const { store, log } = this.#context;
    if (!store.hasQuorum) return;
    await this.#save();
    if (!store.current.users.some(({ ssoSubject }) => ssoSubject)) return void (this.#problem = undefined);
    if (performance.now() - this.#checkedAtMs < this.intervalMs) return;
    this.#checkedAtMs = performance.now();
    if (!(await store.claim("sso-checks"))) return void (this.#problem = undefined);
    const problem = await this.#askProvider(signal).catch(errorMessage);
    if (problem !== undefined && problem !== this.#problem) log.warn(`Cannot confirm the users of single sign-on: ${problem}`);
    this.#problem = problem;
    if (signal.aborted) return;
    const maxMs = 3_600_000 * Number(loginSettings(this.#context)("unconfirmed_hours"));
    await store.change((state) => ok(withoutUnconfirmed(state, maxMs, Date.now())));
  }

  /** @returns the first problem */
  async #askProvider(signal: AbortSignal): Promise<string | undefined> {
    const [{ store, keys }, setting] = [this.#context, loginSettings(this.#context)];
    const tokens = (await store.read()).users.flatMap(({ ssoRefreshToken }) => ssoRefreshToken ?? []);
    if (tokens.length === 0 || setting("issuer") === undefined) return undefined;
    const { withRefresh } = await import("./sso-provider.ts");
    let firstProblem: string | undefined;
    await withRefresh(setting, async (refresh) => {
      const check = async (used: string): Promise<void> => {
        const { grant, problem, ...result } = await refresh(JSON.parse(decodeValue(keys, used)) as Grant);
        const refreshToken = grant && encryptValue(keys, JSON.stringify(grant));
        firstProblem ??= problem;
        if (problem === undefined || refreshToken !== used) this.#unsaved.set(used, { ...result, refreshToken });
      };
      for (let at = 0; at < tokens.length && !signal.aborted; at += batchSize) {
        await Promise.all(tokens.slice(at, at + batchSize).map(check));
        await this.#save();
      }
    });
    return firstProblem;
  }

  async #save(): Promise<void> {
    if (this.#unsaved.size === 0) return;
    await this.#context.store.change((before) =>
      ok([...this.#unsaved].reduce((state, [used, check]) => withSsoCheck(state, used, check, Date.now()), before)),
    );
    this.#unsaved.clear();
  }
}
