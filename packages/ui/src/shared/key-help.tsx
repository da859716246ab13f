import { Fragment, type ReactNode } from "react";
import { Dialog } from "./dialog.tsx";
import { keysInUse } from "./keys.ts";
import { messages } from "./messages.ts";

const shown: Readonly<Record<string, string>> = { ArrowDown: "↓", ArrowUp: "↑" };

/** Lists the keyboard shortcuts of the current page. */
export function KeyHelp({ close }: { close: () => void }): ReactNode {
  const bindings = [...new Map(keysInUse().map((binding) => [binding.keys, binding])).values()];
  return (
    <Dialog title={messages.keysTitle} close={close}>
      <dl className="keys">
        {bindings.map(({ keys, what }) => (
          <Fragment key={keys}>
            <dt>
              {keys.split(" ").map((key) => (
                <kbd key={key}>{shown[key] ?? key}</kbd>
              ))}
            </dt>
            <dd>{what}</dd>
          </Fragment>
        ))}
      </dl>
    </Dialog>
  );
}
