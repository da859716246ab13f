import { type InputHTMLAttributes, type ReactNode, useId } from "react";

export function wordsOf(text: string): string[] {
  return text.split(/[\s,，]+/).filter((word) => word !== "");
}

type TextFieldProps = InputHTMLAttributes<HTMLInputElement> & { label: string; change: (value: string) => void };

export function TextField({ label, change, ...input }: TextFieldProps): ReactNode {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <input
        {...input}
        id={id}
        spellCheck={false}
        autoComplete="off"
        onChange={({ currentTarget }) => change(currentTarget.value)}
      />
    </div>
  );
}
