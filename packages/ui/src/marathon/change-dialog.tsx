import type { ReactNode } from "react";
import { PlanDialog } from "../shared/plan-dialog.tsx";
import { Problem } from "../shared/problem.tsx";
import { type Change, needsForce, send } from "./change.ts";
import { Placement } from "./placement.tsx";
import { PlanSteps } from "./plan-steps.tsx";
import { useAction } from "./use-action.ts";
import { usePlan } from "./use-plan.ts";

interface Props {
  readonly title: string;
  readonly confirm: string;
  readonly isDanger?: boolean;
  /** undefined while what was typed makes none. */
  readonly change: Change | undefined;
  readonly close: () => void;
  readonly done?: () => void;
  readonly children?: ReactNode;
}

/** A change in a dialog: Marathon says what it would do, and one button does it. */
export function ChangeDialog({ title, confirm, isDanger = false, change, close, done, children }: Props): ReactNode {
  const { data: plan, error } = usePlan(change);
  const act = useAction(
    async (force) => change && send(change, force ? "force" : undefined),
    () => {
      close();
      done?.();
    },
  );
  return (
    <PlanDialog
      title={title}
      confirm={confirm}
      isDanger={isDanger}
      isPending={act.isPending}
      error={act.error}
      run={() => change && act.run(needsForce(change, plan))}
      close={close}
    >
      {children}
      <div className="dialog-plan">
        <Problem error={error} />
        {plan && <PlanSteps plan={plan} />}
        {plan && <Placement plan={plan} />}
      </div>
    </PlanDialog>
  );
}
