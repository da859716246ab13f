import type { ReactNode } from "react";
import { Button } from "./button.tsx";
import { Dialog } from "./dialog.tsx";
import { cancelRequests } from "./http.ts";
import { Problem } from "./problem.tsx";
import { messages } from "./messages.ts";

interface Props {
  readonly title: string;
  /** The label of the confirmation button. It names the action, as in "Restart 4 instances". */
  readonly confirm: string;
  /** Whether the action is destructive and irreversible. */
  readonly isDanger?: boolean;
  /** Disables the confirmation, for example until the plan is shown. */
  readonly isDisabled?: boolean;
  /** The user has changed nothing, so confirming only closes the dialog. A request could undo what someone else has just set. */
  readonly isUnchanged?: boolean;
  readonly isPending: boolean;
  readonly error?: Error | null;
  readonly run: () => void;
  readonly close: () => void;
  /** A description of the effect, shown above the buttons. */
  readonly children: ReactNode;
}

/** A confirmation dialog that describes the effect of an action that is not easily undone. */
export function PlanDialog(props: Props): ReactNode {
  const { title, confirm, isDanger, isDisabled, isUnchanged, isPending, error, run, close, children } = props;
  // Closing would leave the request running, and hide its failure.
  const cancel = isPending ? cancelRequests : close;
  return (
    <Dialog title={title} close={cancel} isBusy={isPending}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (!isPending) (isUnchanged ? close : run)();
        }}
      >
        {children}
        <Problem error={error ?? null} />
        <div className="dialog-actions">
          <Button onClick={cancel}>{messages.cancel}</Button>
          <Button type="submit" look={isDanger ? "danger" : "main"} disabled={isDisabled} isPending={isPending}>
            {confirm}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
