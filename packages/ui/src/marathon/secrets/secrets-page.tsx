import { registryLoginOf, type Secret } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { Link, getRouteApi } from "@tanstack/react-router";
import { type ReactNode, Suspense, lazy, useState } from "react";
import { Ago } from "../../shared/ago.tsx";
import { MaybeStale } from "../../shared/banner.tsx";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { PlainLink } from "../../shared/plain-link.tsx";
import { Problem } from "../../shared/problem.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { useAction } from "../use-action.ts";
import { EarlierValues } from "./earlier-values.tsx";
import { messages } from "./messages.ts";
import { deleteSecret, secrets } from "./secrets.ts";
import { Users, usersText } from "./users.tsx";

const SetSecret = lazy(async () => ({ default: (await import("./set-secret.tsx")).SetSecret }));
const RegistryLogin = lazy(async () => ({ default: (await import("./registry-login.tsx")).RegistryLogin }));
const PlanDialog = lazy(async () => ({ default: (await import("../../shared/plan-dialog.tsx")).PlanDialog }));
const route = getRouteApi("/secrets");

/** Lists the secrets and the apps and jobs that use them. `?set=NAME` opens the dialog that sets a value. */
export function SecretsPage(): ReactNode {
  const { data, error, dataUpdatedAt } = useQuery(secrets);
  const { set } = route.useSearch();
  const navigate = route.useNavigate();
  const [removed, remove] = useState<Secret>();
  const [isAddingLogin, setAddingLogin] = useState(false);
  const login = registryLoginOf(set ?? "");
  const close = (): void => void navigate({ to: "/secrets", replace: true });
  return (
    <>
      <div className="bar">
        <h1>{messages.secrets}</h1>
        <span className="push" />
        <Button className="writes" onClick={() => setAddingLogin(true)}>
          {messages.addLogin}
        </Button>
        <Link className="btn main writes" to="/secrets" search={{ set: "" }}>
          {messages.setOne}
        </Link>
      </div>
      <Problem error={error} what={data ? messages.staleData : messages.noResponseFromMarathon} />
      {data && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          <DataTable
            label={messages.secrets}
            rows={data}
            columns={columns(remove)}
            rowKey={({ name }) => name}
            empty={messages.noSecretYet}
            isMain
          />
        </MaybeStale>
      )}
      {data && <EarlierValues />}
      <Suspense>
        {isAddingLogin && <RegistryLogin close={() => setAddingLogin(false)} />}
        {login && <RegistryLogin key={set} login={login} close={close} />}
        {data && set !== undefined && !login && (
          <SetSecret key={set} name={set} present={data.find(({ name }) => name === set)} close={close} />
        )}
        {removed && <Delete secret={removed} close={() => remove(undefined)} />}
      </Suspense>
    </>
  );
}

function columns(remove: (secret: Secret) => void): CellColumn<Secret>[] {
  return [
    { key: "name", title: messages.secret, value: ({ name }) => name, cell: ({ name }) => <b>{name}</b> },
    {
      key: "users",
      title: messages.usedBy,
      value: usersText,
      cell: (secret) => (
        <>
          {loginText(secret) ?? <Users {...secret} />}
          {secret.problem !== undefined && <p className="bad">{messages.cannotDecrypt}</p>}
        </>
      ),
    },
    {
      key: "changed",
      title: messages.changedAt,
      isOptional: true,
      value: ({ changedAt }) => Date.parse(changedAt),
      cell: ({ changedAt }) => <Ago atMs={Date.parse(changedAt)} />,
    },
    {
      key: "actions",
      title: messages.actions,
      actions: true,
      value: () => "",
      cell: (secret) => (
        <>
          <PlainLink
            className="btn quiet small writes"
            to="/secrets"
            search={{ set: secret.name }}
            label={messages.replaceOf(secret.name)}
          >
            {messages.replaceValue}
          </PlainLink>
          <Button
            className="writes"
            isSmall
            look="quiet"
            aria-label={messages.removeOf(secret.name)}
            onClick={() => remove(secret)}
          >
            {messages.remove}
          </Button>
        </>
      ),
    },
  ];
}

function loginText({ name }: Secret): string | undefined {
  const login = registryLoginOf(name);
  return login && messages.pullsFrom(login.registry);
}

function Delete({ secret, close }: { secret: Secret; close: () => void }): ReactNode {
  const { name, apps, jobs } = secret;
  const isUsed = apps.length + jobs.length > 0;
  const remove = useAction(() => deleteSecret(name, isUsed), close);
  return (
    <PlanDialog
      title={messages.removeTitle(name)}
      confirm={messages.remove}
      isDanger
      isPending={remove.isPending}
      error={remove.error}
      run={() => remove.run(false)}
      close={close}
    >
      <p>{messages.removePlan}</p>
      {isUsed && <p>{messages.removeInUse(usersText(secret))}</p>}
    </PlanDialog>
  );
}
