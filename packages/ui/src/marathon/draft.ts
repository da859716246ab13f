import type { Change } from "./change.ts";

/** A change that the user has prepared but not yet applied. */
export interface Draft {
  /** The id of the app or other object that the change applies to. */
  readonly title: string;
  readonly change: Change;
  /** Whether the draft comes from an editor, whose input is saved until the change is applied. */
  readonly isTyped?: boolean;
}

const key = "mesolite-draft";

/** Saves the draft in session storage, so that the user can reload the plan page or go back to the form. */
export function saveDraft(draft: Draft): void {
  sessionStorage.setItem(key, JSON.stringify(draft));
}

export function loadDraft(): Draft | undefined {
  const text = sessionStorage.getItem(key);
  return text === null ? undefined : (JSON.parse(text) as Draft);
}

/** Discards the draft and its editor input after the change has been applied. */
export function dropDraft(): void {
  const draft = loadDraft();
  if (draft?.isTyped) sessionStorage.removeItem(editorInputKey(draft.change));
  sessionStorage.removeItem(key);
}

/** The current text of an editor, and the text it started from. */
export interface EditorInput {
  readonly base: string;
  readonly text: string;
}

const editorInputKey = ({ method, path }: Change): string => `mesolite-typed ${method} ${path}`;

/** Saves the editor input in session storage, so that the user can visit another page and then continue editing. */
export function saveEditorInput(change: Change, typed: EditorInput): void {
  if (typed.text === typed.base) sessionStorage.removeItem(editorInputKey(change));
  else sessionStorage.setItem(editorInputKey(change), JSON.stringify(typed));
}

export function loadEditorInput(change: Change): EditorInput | undefined {
  const text = sessionStorage.getItem(editorInputKey(change));
  return text === null ? undefined : (JSON.parse(text) as EditorInput);
}
