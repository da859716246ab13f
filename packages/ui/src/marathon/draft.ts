import type { Change } from "./change.ts";

/** A change that somebody prepares and has not made yet. */
export interface Draft {
  /** The app, or whatever it is about. */
  readonly title: string;
  readonly change: Change;
  /** It comes from an editor, which keeps what was typed until it is made. */
  readonly isTyped?: boolean;
}

const key = "mesolite-draft";

/** Kept in the tab: the plan's page may be loaded anew, and one can go back to the form. */
export function keepDraft(draft: Draft): void {
  sessionStorage.setItem(key, JSON.stringify(draft));
}

export function keptDraft(): Draft | undefined {
  const text = sessionStorage.getItem(key);
  return text === null ? undefined : (JSON.parse(text) as Draft);
}

/** It has been made. */
export function dropDraft(): void {
  const draft = keptDraft();
  if (draft?.isTyped) sessionStorage.removeItem(typedKey(draft.change));
  sessionStorage.removeItem(key);
}

/** What somebody has typed into an editor, and what stood there before. */
export interface Typed {
  readonly base: string;
  readonly text: string;
}

const typedKey = ({ method, path }: Change): string => `mesolite-typed ${method} ${path}`;

/** Kept in the tab, too: one can look something up on another page, and go on. */
export function keepTyped(change: Change, typed: Typed): void {
  if (typed.text === typed.base) sessionStorage.removeItem(typedKey(change));
  else sessionStorage.setItem(typedKey(change), JSON.stringify(typed));
}

export function keptTyped(change: Change): Typed | undefined {
  const text = sessionStorage.getItem(typedKey(change));
  return text === null ? undefined : (JSON.parse(text) as Typed);
}
