import { useState } from "react";

interface Edited<Value> {
  readonly value: Value;
  readonly setValue: (value: Value) => void;
  /** Compares with the value at the time when the dialog was opened. */
  readonly isUnchanged: boolean;
}

/** The state of a dialog that edits one value. */
export function useEdited<Value extends string | number>(initial: Value): Edited<Value> {
  const [first] = useState(initial);
  const [value, setValue] = useState(initial);
  return { value, setValue, isUnchanged: String(value) === String(first) };
}
