import type { SessionRequest } from "@mesolite/api";
import { ClientError, type ClientOptions, ClusterClient } from "@mesolite/client";
import { type ReactNode, useEffect, useState } from "react";
import { createRoot } from "react-dom/client";
import { Button } from "./button.tsx";
import { Mark } from "./frame-layout.tsx";
import { clientOptions, csrfHeader, errorText } from "./http.ts";
import { catalogue, switchLanguage } from "./language.ts";
import { messages as shared } from "./messages.ts";
import { hasSession, sessionKey } from "./session.ts";

const messages = catalogue({
  en: {
    logIn: "Log in",
    user: "User name",
    password: "Password",
    sso: "Log in with single sign-on",
    wrong: "The user name or the password is wrong.",
    ended: "Your session has ended.",
    foreign: "This login was started in another tab. Try again.",
  },
  zh: {
    logIn: "登录",
    user: "用户名",
    password: "密码",
    sso: "使用单点登录",
    wrong: "用户名或密码错误。",
    ended: "会话已结束。",
    foreign: "此登录是在另一个标签页发起的，请重试。",
  },
});

/** Has the PKCE verifier and the requested page while the browser is at the provider. */
const pendingKey = "mesolite-sso";

export function showLogin(container: HTMLElement): void {
  document.title = `Mesolite: ${messages.logIn}`;
  createRoot(container).render(<LoginPage />);
}

function LoginPage(): ReactNode {
  const [hasSso, setHasSso] = useState(false);
  const [isPending, setPending] = useState(false);
  const [problem, setProblem] = useState(hasSession() ? messages.ended : undefined);
  const run = (work: Promise<void>): void => {
    setPending(true);
    setProblem(undefined);
    work
      .catch((error: Error) =>
        setProblem(error instanceof ClientError && error.code === "unauthenticated" ? messages.wrong : errorText(error)),
      )
      .finally(() => setPending(false));
  };
  useEffect(() => {
    clientFor()
      .call("GET /login")
      .then(
        (methods) => setHasSso(methods.hasSso),
        (error: Error) => setProblem(errorText(error)),
      );
    if (location.hash.startsWith("#/sso?")) run(finishSso());
  }, []);
  const submit = (fields: FormData): void =>
    run(
      createSession({
        principal: (fields.get("username") as string).trim().toLowerCase(),
        secret: (fields.get("password") as string).trim(),
      }),
    );
  return (
    <main className="login">
      <form
        className="card pad form"
        onSubmit={(event) => {
          event.preventDefault();
          submit(new FormData(event.currentTarget));
        }}
      >
        <h1>
          <Mark />
          {"Mesolite"}
        </h1>
        <div className="field">
          <label htmlFor="username">{messages.user}</label>
          <input id="username" name="username" autoComplete="username" autoCapitalize="none" required autoFocus />
        </div>
        <div className="field">
          <label htmlFor="password">{messages.password}</label>
          <input id="password" name="password" type="password" autoComplete="current-password" required />
        </div>
        {problem !== undefined && (
          <p className="bad" role="alert">
            {problem}
          </p>
        )}
        <Button look="main" type="submit" isPending={isPending} disabled={isPending}>
          {messages.logIn}
        </Button>
        {hasSso && (
          <Button disabled={isPending} onClick={() => run(startSso())}>
            {messages.sso}
          </Button>
        )}
      </form>
      <Button look="quiet" isSmall onClick={switchLanguage}>
        {shared.otherLanguage}
      </Button>
    </main>
  );
}

function clientFor(credential?: ClientOptions["credential"]): ClusterClient {
  return new ClusterClient({ ...clientOptions(".."), credential, writeHeaders: { ...csrfHeader, "X-Mesolite-Session": "none" } });
}

async function createSession(credential: ClientOptions["credential"], sso?: SessionRequest["sso"]): Promise<void> {
  const { secret } = await clientFor(credential).call("POST /sessions", { body: { client: "browser", sso } });
  localStorage.setItem(sessionKey, secret);
  location.reload();
}

async function startSso(): Promise<void> {
  const verifier = base64Url(crypto.getRandomValues(new Uint8Array(32)));
  const challenge = base64Url(new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(verifier))));
  const { url } = await clientFor().call("POST /sso", { body: { origin: location.origin, challenge } });
  sessionStorage.setItem(pendingKey, `${verifier} ${location.href}`);
  location.assign(url);
}

async function finishSso(): Promise<void> {
  const response = location.hash.slice("#/sso?".length);
  const [verifier, page = "#/"] = sessionStorage.getItem(pendingKey)?.split(" ") ?? [];
  sessionStorage.removeItem(pendingKey);
  history.replaceState(null, "", page);
  if (verifier === undefined) throw new Error(messages.foreign);
  await createSession(undefined, { origin: location.origin, response, verifier });
}

function base64Url(bytes: Uint8Array): string {
  return btoa(String.fromCharCode(...bytes))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");
}
