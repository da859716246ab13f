import type { ReactNode } from "react";
import { numberText } from "./language.ts";

export interface Chip<Value extends string> {
  readonly value: Value;
  readonly text: string;
  readonly count?: number;
}

interface Props<Value extends string> {
  readonly label: string;
  readonly chips: readonly Chip<Value>[];
  readonly value: Value;
  readonly choose: (value: Value) => void;
}

/** Filter chips for a list, each optionally with the number of matching items. */
export function Chips<Value extends string>({ label, chips, value, choose }: Props<Value>): ReactNode {
  return (
    <div className="chips" role="group" aria-label={label}>
      {chips.map((chip) => (
        <button
          key={chip.value}
          type="button"
          className="chip"
          aria-pressed={chip.value === value}
          onClick={() => choose(chip.value)}
        >
          {chip.text} {chip.count !== undefined && <b>{numberText(chip.count)}</b>}
        </button>
      ))}
    </div>
  );
}
