export interface ReviveState {
  readonly suppressed: Set<string>;
  /** Roles that have nothing to launch but still receive offers, in order to discover new agents. */
  readonly watched: Set<string>;
  /** Roles that need a REVIVE. */
  readonly due: Set<string>;
  /**
   * The roles of the last REVIVE. They are revived once more after the minimum interval, in case offers were in flight when the
   * first REVIVE was sent.
   */
  readonly repeat: Set<string>;
  /** Roles whose offers were declined for a long time because of a backlog. They are revived when the queue is empty. */
  readonly paused: Set<string>;
  /** How often a REVIVE has been requested. The number changes whenever there is something new to launch. */
  requests: number;
  lastAtMs: number;
  /** Offers were declined because the launch tokens ran out. Revive as soon as a token is available. */
  ranOutOfTokens: boolean;
}

export function newReviveState(): ReviveState {
  return {
    suppressed: new Set(),
    watched: new Set(),
    due: new Set(),
    repeat: new Set(),
    paused: new Set(),
    requests: 0,
    lastAtMs: -Infinity,
    ranOutOfTokens: false,
  };
}

export function wantRevive({ state }: { readonly state: { readonly revive: ReviveState } }, role: string): void {
  state.revive.due.add(role);
  state.revive.requests++;
}
