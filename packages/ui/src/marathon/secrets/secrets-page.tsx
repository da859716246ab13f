import { useQuery } from "@tanstack/react-query";
import { Link, getRouteApi } from "@tanstack/react-router";
import { type ReactNode, Suspense, lazy, useState } from "react";
import { Ago } from "../../shared/ago.tsx";
import { Aged } from "../../shared/banner.tsx";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { PlainLink } from "../../shared/plain-link.tsx";
import { Problem } from "../../shared/problem.tsx";
import type { CellColumn } from "../../shared/table-look.tsx";
import { useAction } from "../use-action.ts";
import { type Secret, deleteSecret, secrets } from "./secrets.ts";
import { Users, usersText } from "./users.tsx";
import { words } from "./words.ts";

const SetSecret = lazy(async () => ({ default: (await import("./set-secret.tsx")).SetSecret }));
const PlanDialog = lazy(async () => ({ default: (await import("../../shared/plan-dialog.tsx")).PlanDialog }));
const route = getRouteApi("/secrets");

/** Which passwords and keys are there, and what uses them? `?set=NAME` asks for the value of one. */
export function SecretsPage(): ReactNode {
  const { data, error, dataUpdatedAt } = useQuery(secrets);
  const { set } = route.useSearch();
  const navigate = route.useNavigate();
  const [removed, remove] = useState<Secret>();
  return (
    <>
      <div className="bar">
        <h1>{words.secrets}</h1>
        <span className="push" />
        <Link className="btn main" to="/secrets" search={{ set: "" }}>
          {words.setOne}
        </Link>
      </div>
      <Problem error={error} what={data ? words.oldData : words.noAnswerFromMarathon} />
      {data && (
        <Aged isOld={error !== null} sinceMs={dataUpdatedAt}>
          <DataTable
            label={words.secrets}
            rows={data}
            columns={columns(remove)}
            rowKey={({ name }) => name}
            empty={words.noSecretYet}
            isMain
          />
        </Aged>
      )}
      <Suspense>
        {data && set !== undefined && (
          <SetSecret
            key={set}
            name={set}
            present={data.find(({ name }) => name === set)}
            close={() => void navigate({ to: "/secrets", replace: true })}
          />
        )}
        {removed && <Delete secret={removed} close={() => remove(undefined)} />}
      </Suspense>
    </>
  );
}

function columns(remove: (secret: Secret) => void): CellColumn<Secret>[] {
  return [
    { key: "name", title: words.secret, value: ({ name }) => name, cell: ({ name }) => <b>{name}</b> },
    {
      key: "users",
      title: words.usedBy,
      value: usersText,
      cell: (secret) => (
        <>
          <Users {...secret} />
          {secret.problem !== undefined && <p className="bad">{secret.problem}</p>}
        </>
      ),
    },
    {
      key: "changed",
      title: words.changedAt,
      isOptional: true,
      value: ({ changedAt }) => Date.parse(changedAt),
      cell: ({ changedAt }) => <Ago atMs={Date.parse(changedAt)} />,
    },
    {
      key: "actions",
      title: words.actions,
      actions: true,
      value: () => "",
      cell: (secret) => (
        <>
          <PlainLink className="btn quiet small" to="/secrets" search={{ set: secret.name }} label={words.replaceOf(secret.name)}>
            {words.replaceValue}
          </PlainLink>
          <Button isSmall look="quiet" aria-label={words.removeOf(secret.name)} onClick={() => remove(secret)}>
            {words.remove}
          </Button>
        </>
      ),
    },
  ];
}

function Delete({ secret, close }: { secret: Secret; close: () => void }): ReactNode {
  const { name, apps, jobs } = secret;
  const isUsed = apps.length + jobs.length > 0;
  const remove = useAction(() => deleteSecret(name, isUsed), close);
  return (
    <PlanDialog
      title={words.removeTitle(name)}
      confirm={words.remove}
      isDanger
      isPending={remove.isPending}
      error={remove.error}
      run={() => remove.run(false)}
      close={close}
    >
      <p>{words.removePlan}</p>
      {isUsed && <p>{words.removeHurts(usersText(secret))}</p>}
    </PlanDialog>
  );
}
