/** A name and password for the servers of a cluster. They travel in URLs, so that each may have its own; `shownUrl` hides them from people. */

export interface Login {
  /** Empty: the secret is a token, which says whose it is. */
  readonly principal: string;
  readonly secret: string;
}

/** Of all commands, where none is typed. */
export function loginFromEnvironment(env = process.env): Login | undefined {
  const { MESOLITE_PRINCIPAL: principal, MESOLITE_SECRET: secret, MESOLITE_TOKEN: token } = env;
  if (token) return loginByToken(token);
  return principal && secret !== undefined ? { principal, secret } : undefined;
}

/** @param token as a file of one line has it, too */
export function loginByToken(token: string): Login {
  return { principal: "", secret: token.trim() };
}

/** A URL's own name and password win. */
export function withLogin(url: string, login: Login | undefined): string {
  if (login === undefined || url === "" || /^https?:\/\/[^/]*@/.test(url)) return url;
  return url.replace("://", `://${encodeURIComponent(login.principal)}:${encodeURIComponent(login.secret)}@`);
}

/** An agent is told the same as its master, and by the same scheme. @param address `host:port` */
export function agentUrl(master: string, address: string): string {
  const [, scheme = "http://", login = ""] = /^(https?:\/\/)([^/@]*@)?/.exec(master) ?? [];
  return `${scheme}${login}${address}`;
}

/** `http://NAME:PASSWORD@HOST:PORT`, or `http://:TOKEN@HOST:PORT`, where an address is wanted that may have neither. */
export function splitLogin(text: string): { readonly address: string; readonly login: Login | undefined } {
  const match = /^(https?:\/\/)([^/@:]*):([^/@]*)@/.exec(text);
  if (!match) return { address: text, login: undefined };
  const [all, scheme = "", principal = "", secret = ""] = match;
  return { address: scheme + text.slice(all.length), login: { principal: decoded(principal), secret: decoded(secret) } };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // A percent sign that stands for itself.
  }
}
