import { type ReactNode, useId, useState } from "react";
import { Button } from "../../shared/button.tsx";
import { Dialog } from "../../shared/dialog.tsx";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { useAction } from "../use-action.ts";
import { messages } from "./messages.ts";

interface ShownOnceProps {
  readonly title: string;
  readonly label: string;
  readonly value: string;
  readonly close: () => void;
}

/** Shows a new token or password, which the server cannot return again. */
export function ShownOnce({ title, label, value, close }: ShownOnceProps): ReactNode {
  const id = useId();
  const [isCopied, setCopied] = useState(false);
  const copy = (): void =>
    void navigator.clipboard.writeText(value).then(
      () => setCopied(true),
      () => setCopied(false),
    );
  return (
    <Dialog title={title} close={close}>
      <div className="form">
        <div className="field">
          <label htmlFor={id}>{label}</label>
          <textarea
            id={id}
            className="mono"
            value={value}
            rows={value.length > 60 ? 5 : 1}
            readOnly
            data-autofocus
            onFocus={({ currentTarget }) => currentTarget.select()}
          />
        </div>
        <p className="muted">{messages.shownOnce}</p>
      </div>
      <div className="dialog-actions">
        {isSecureContext && <Button onClick={copy}>{isCopied ? messages.copied : messages.copy}</Button>}
        <Button look="main" onClick={close}>
          {messages.done}
        </Button>
      </div>
    </Dialog>
  );
}

interface RemovalProps {
  readonly title: string;
  readonly confirm: string;
  readonly isDisabled?: boolean;
  readonly send: () => Promise<unknown>;
  readonly close: () => void;
  readonly children: ReactNode;
}

export function ConfirmRemoval({ send, children, ...props }: RemovalProps): ReactNode {
  const action = useAction(send, props.close);
  return (
    <PlanDialog {...props} isDanger isPending={action.isPending} error={action.error} run={() => action.run(false)}>
      {children}
    </PlanDialog>
  );
}

/** A button for a table row, with its confirmation. */
export function RemoveButton(props: Omit<RemovalProps, "close">): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button isSmall look="quiet" aria-label={props.title} onClick={() => setOpen(true)}>
        {props.confirm}
      </Button>
      {isOpen && <ConfirmRemoval {...props} close={() => setOpen(false)} />}
    </>
  );
}

interface ChoiceProps<Value extends string> {
  readonly label: string;
  /** The text of each value. */
  readonly options: Readonly<Record<Value, string>>;
  readonly value: Value;
  readonly change: (value: Value) => void;
  readonly hint?: string;
}

export function Choice<Value extends string>({ label, options, value, change, hint }: ChoiceProps<Value>): ReactNode {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <select id={id} value={value} onChange={({ currentTarget }) => change(currentTarget.value as Value)}>
        {Object.entries<string>(options).map(([option, text]) => (
          <option key={option} value={option}>
            {text}
          </option>
        ))}
      </select>
      {hint !== undefined && <p className="muted">{hint}</p>}
    </div>
  );
}
