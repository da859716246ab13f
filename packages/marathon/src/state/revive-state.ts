export interface ReviveState {
  readonly suppressed: Set<string>;
  /** Roles in which nothing waits, and that are offered all the same. */
  readonly watched: Set<string>;
  /** Roles whose declined offers are wanted back. */
  readonly due: Set<string>;
  /** Roles revived last: they are revived once more after the interval, in case offers were under way when we asked. */
  readonly repeat: Set<string>;
  lastAtMs: number;
  /** Offers went back because no launch token was left: they are wanted as soon as there is one. */
  lackedTokens: boolean;
}

export function newReviveState(): ReviveState {
  return {
    suppressed: new Set(),
    watched: new Set(),
    due: new Set(),
    repeat: new Set(),
    lastAtMs: -Infinity,
    lackedTokens: false,
  };
}

export function wantRevive({ state }: { readonly state: { readonly revive: ReviveState } }, role: string): void {
  state.revive.due.add(role);
}
