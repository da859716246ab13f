import type { Plan } from "@mesolite/api";
import type { ReactNode } from "react";
import { PlanDialog } from "../shared/plan-dialog.tsx";
import { Problem } from "../shared/problem.tsx";
import { type Change, needsForce, send } from "./change.ts";
import { Placement } from "./placement.tsx";
import { PlanSteps } from "./plan-steps.tsx";
import { useAction } from "./use-action.ts";
import { useConsent } from "./use-consent.tsx";
import { usePlan } from "./use-plan.ts";
import { PlannedVolumes } from "./volumes/planned-volumes.tsx";

interface Props {
  readonly title: string;
  readonly confirm: string;
  readonly isDanger?: boolean;
  /** Undefined if the user's input does not change anything. */
  readonly change: Change | undefined;
  /** Shown above the steps of the plan. */
  readonly summary?: (plan: Plan) => ReactNode;
  readonly close: () => void;
  /** Called before the change is sent. */
  readonly prepare?: () => Promise<void>;
  /** Called when the change has succeeded. The default is `close`. */
  readonly done?: (() => void) | undefined;
  readonly children?: ReactNode;
}

/** A dialog that shows Marathon's plan for a change, with a button to apply it. */
export function ChangeDialog(props: Props): ReactNode {
  const { title, confirm, isDanger = false, change, summary, close, prepare, done = close, children } = props;
  // Wait for the plan before allowing confirmation, because only the plan shows which data a deletion destroys and which apps a
  // rollback changes.
  const needsPlan = isDanger || summary !== undefined;
  const act = useAction(async (force): Promise<unknown> => {
    await prepare?.();
    return change && send(change, force ? "force" : undefined, consent.accepted);
  }, done);
  const { data: plan, error } = usePlan(change, act.isSuccess);
  const consent = useConsent(plan);
  return (
    <PlanDialog
      title={title}
      confirm={confirm}
      isDanger={isDanger}
      isDisabled={(needsPlan && !plan) || consent.blocks(plan)}
      isPending={act.isPending || act.isSuccess}
      error={act.error}
      run={() => change && act.run(needsForce(change, plan))}
      close={close}
    >
      {children}
      <div className="dialog-plan">
        <Problem error={error} />
        {plan && summary?.(plan)}
        {plan && <PlannedVolumes plan={plan} />}
        {plan && <PlanSteps plan={plan} change={change} />}
        {plan && <Placement plan={plan} />}
        {consent.prompt}
      </div>
    </PlanDialog>
  );
}
