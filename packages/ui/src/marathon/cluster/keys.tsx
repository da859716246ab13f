import { type KeyRotation, rotationSteps } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { Ago } from "../../shared/ago.tsx";
import { Button } from "../../shared/button.tsx";
import { Problem } from "../../shared/problem.tsx";
import { ConfirmRemoval } from "./dialogs.tsx";
import { messages } from "./messages.ts";
import { cluster, keyRotation } from "./queries.ts";
import { Section } from "./section.tsx";

/** The last rotation of the cluster's keys, and the button for the next one. */
export function Keys(): ReactNode {
  const query = useQuery(keyRotation);
  const [isOpen, setOpen] = useState(false);
  const { step = "finished", frameworks } = query.data?.rotation ?? {};
  const title = frameworks ? messages.continueRotation : messages.rotateKeys;
  const send = (): Promise<unknown> =>
    cluster.call("POST /key-rotation", { query: { ignoreFrameworks: frameworks !== undefined } });
  const action = query.data && (step === "finished" || frameworks) && <Button onClick={() => setOpen(true)}>{title}</Button>;
  return (
    <>
      <Section title={messages.keys} query={query} action={action}>
        {({ rotation }) => (rotation ? <Progress rotation={rotation} /> : <p className="muted">{messages.neverRotated}</p>)}
      </Section>
      {isOpen && (
        <ConfirmRemoval title={title} confirm={title} send={send} close={() => setOpen(false)}>
          {frameworks ? <p>{messages.frameworksLoseAccess(frameworks.join(", "))}</p> : <Consequences />}
        </ConfirmRemoval>
      )}
    </>
  );
}

function Progress({ rotation: { by, step, finishedAtMs } }: { rotation: KeyRotation }): ReactNode {
  if (finishedAtMs === undefined) return <p>{messages.rotating(rotationSteps.indexOf(step) + 1, rotationSteps.length - 1)}</p>;
  return (
    <p className="muted">
      {messages.rotatedBy(by)} <Ago atMs={finishedAtMs} />
      <br />
      {messages.newPassphrase} <code className="mono">mesolite backup --show-passphrase</code>
    </p>
  );
}

function Consequences(): ReactNode {
  const { data, error } = useQuery({
    queryKey: ["key-rotation-plan"],
    queryFn: ({ signal }) => cluster.call("POST /key-rotation", { query: { dryRun: true }, signal }),
    gcTime: 0,
  });
  return (
    <>
      <p>{messages.rotationEffect}</p>
      <Problem error={error} what={messages.requestFailed} />
      <ul>
        {data?.notes.map((note) => (
          <li key={note}>{note}.</li>
        ))}
      </ul>
    </>
  );
}
