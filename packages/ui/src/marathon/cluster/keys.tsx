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

const passphraseCommand = "mesolite backup --show-passphrase";
const hashPrefix = "sha256:";

/** The last rotation of the cluster's keys, and the button for the next one. */
export function Keys(): ReactNode {
  const query = useQuery(keyRotation);
  const [isOpen, setOpen] = useState(false);
  const { step = "finished", frameworks } = query.data?.rotation ?? {};
  const title = frameworks ? messages.continueRotation : messages.rotateKeys;
  const action = query.data && (step === "finished" || frameworks) && <Button onClick={() => setOpen(true)}>{title}</Button>;
  return (
    <>
      <Section title={messages.keys} query={query} action={action}>
        {({ rotation }) => (rotation ? <Progress rotation={rotation} /> : <p className="muted">{messages.neverRotated}</p>)}
      </Section>
      {isOpen && <RotateDialog title={title} frameworks={frameworks} close={() => setOpen(false)} />}
    </>
  );
}

function Progress({ rotation: { by, step, finishedAtMs, caSha256 } }: { rotation: KeyRotation }): ReactNode {
  if (finishedAtMs === undefined) return <p>{messages.rotating(rotationSteps.indexOf(step) + 1, rotationSteps.length - 1)}</p>;
  return (
    <p className="muted">
      {messages.rotatedBy(by)} <Ago atMs={finishedAtMs} />
      <br />
      {messages.newPassphrase} <code className="mono">{passphraseCommand}</code>
      <br />
      {caSha256 && (
        <>
          {messages.newCaHash}{" "}
          <code className="mono" style={{ overflowWrap: "anywhere" }}>
            {hashPrefix + caSha256}
          </code>
          <br />
        </>
      )}
      {messages.afterLeak}
    </p>
  );
}

/** @param frameworks those for which a rotation is paused. The dialog then ends the pause */
function RotateDialog({
  frameworks,
  ...props
}: {
  title: string;
  frameworks: KeyRotation["frameworks"];
  close: () => void;
}): ReactNode {
  const { data, error, isPending } = useQuery({
    queryKey: ["key-rotation-plan"],
    queryFn: ({ signal }) => cluster.call("POST /key-rotation", { query: { dryRun: true }, signal }),
    gcTime: 0,
  });
  const send = (): Promise<unknown> =>
    cluster.call("POST /key-rotation", { query: { ignoreFrameworks: frameworks !== undefined } });
  return (
    <ConfirmRemoval {...props} confirm={props.title} send={send} isDisabled={!data}>
      <p>{frameworks ? messages.frameworksLoseAccess(frameworks.join(", ")) : messages.rotationEffect}</p>
      {isPending && <p className="muted">{messages.checkingMachines}</p>}
      <Problem error={error} what={messages.requestFailed} />
      <ul>
        {data?.notes.map((note) => (
          <li key={note}>{note}.</li>
        ))}
      </ul>
    </ConfirmRemoval>
  );
}
