import type { Consent, Objection, Plan } from "@mesolite/api";
import { type ReactNode, useState } from "react";
import { messages } from "./messages.ts";

interface GivenConsent {
  /** Whether a plan has an objection that the user has not accepted. */
  readonly blocks: (plan: Plan | undefined) => boolean;
  /** The value of `accept` for the change. */
  readonly accepted: readonly Consent[];
  /** The objections with their checkboxes. */
  readonly prompt: ReactNode;
}

/** Shows Marathon's objections as the CLI does. A checkbox accepts only the objections that were shown when it was checked. */
export function useConsent(shown: Plan | undefined): GivenConsent {
  const [texts, setTexts] = useState<readonly string[]>([]);
  const isAccepted = ({ text }: Objection): boolean => texts.includes(text);
  const objections = shown?.objections ?? [];
  const kinds = [...new Set(objections.map(({ consent }) => consent))];
  const ofKind = (kind: Consent | undefined): readonly Objection[] => objections.filter(({ consent }) => consent === kind);
  function accept(kind: Consent, isChecked: boolean): void {
    const own = ofKind(kind).map(({ text }) => text);
    setTexts(isChecked ? [...texts, ...own] : texts.filter((text) => !own.includes(text)));
  }
  return {
    blocks: (plan) => plan?.objections?.every(isAccepted) === false,
    accepted: kinds.flatMap((kind) => (kind && ofKind(kind).every(isAccepted) ? kind : [])),
    prompt: kinds.map((kind) => (
      <div key={kind ?? ""} className="objections" role="alert">
        <p>
          <strong>{kind ? messages.harms[kind] : messages.refused}</strong>
        </p>
        {ofKind(kind).map(({ text }) => (
          <p key={text} lang="en">
            {text}
          </p>
        ))}
        {kind && (
          <label>
            <input
              type="checkbox"
              checked={ofKind(kind).every(isAccepted)}
              onChange={({ currentTarget }) => accept(kind, currentTarget.checked)}
            />{" "}
            {messages.consents[kind]}
          </label>
        )}
      </div>
    )),
  };
}
