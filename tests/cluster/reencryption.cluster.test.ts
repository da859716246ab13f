import { expect, onTestFinished, test } from "vitest";
import { acmeLabels, decryptText, encryptText } from "../../packages/marathon-server/src/certificates/encrypted-text.ts";
import { Reencryptor } from "../../packages/marathon-server/src/reencryptor.ts";
import { secretChangeOf } from "../../packages/marathon/src/releases/release-secrets.ts";
import { cluster } from "../../packages/marathon/test/cluster.ts";
import { silentLog } from "../../packages/runtime/src/index.ts";
import { SecretBox } from "../../packages/service/src/index.ts";

test("re-encryption covers earlier, rotated and pending values and ACME records, skips corrupt ones, and does not disturb concurrent requests", async () => {
  const [oldKey, newKey] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];
  const [box, next, c] = [new SecretBox(oldKey), new SecretBox(newKey), cluster(1)];
  const { state } = c.marathon;
  const [value, rotated] = [encryptText(box, "now", "db"), encryptText(box, "earlier", "db")];
  const key = encryptText(box, "pem", acmeLabels.host("h"));
  const pending = { ...encryptText(box, "next", "db"), release: "r", apps: [], awaits: ["d"] };
  state.secrets.set("db", { name: "db", ...value, changedAt: "then", rotatedOut: [rotated.sealed], pending });
  state.secrets.set("corrupt", { name: "corrupt", ...value, changedAt: "then" });
  state.secrets.set("raced", { name: "raced", ...encryptText(box, "stale", "raced"), changedAt: "then" });
  const deleted = { name: "gone", version: new Date(c.nowMs).toISOString(), reason: "deleted", endedAtMs: c.nowMs } as const;
  state.earlierValues.put({ persist: () => {} }, { ...deleted, ...encryptText(box, "deleted", "gone") });
  const raced = { name: "raced", ...encryptText(box, "latest", "raced"), changedAt: "later" };
  state.certificates.acmeAccount = { key: encryptText(box, "account", acmeLabels.account), orderTimesMs: [] };
  const certificate = { directory: "d", pem: key, renewAtMs: 0, expiresAtMs: 0 };
  state.certificates.acmeHosts.set("h", { host: "h", certificate, order: { directory: "d", url: "u", key } });
  const reencryptor = new Reencryptor({
    box,
    state: () => state,
    embedded: undefined,
    onKeysChanged: (keyIds) => c.dispatch({ kind: "secretKeysChanged", keyIds }),
    store: async (records) => {
      state.secrets.set("raced", raced);
      c.dispatch({ kind: "recordsReencrypted", requestId: "r", records });
    },
    log: silentLog,
  });
  box.useKeysOf(new SecretBox(newKey, [], [oldKey]));
  expect(reencryptor.countPending()).toBe(6);
  expect(JSON.stringify(c.http("GET", "/v2/secrets").json)).not.toContain("problem");
  reencryptor.start();
  onTestFinished(() => reencryptor.stop());
  await expect.poll(() => reencryptor.countPending()).toBe(0);
  const changes = [value, rotated, pending].map((one) =>
    secretChangeOf(state, { name: "db", value: { ...one, sameAs: one.sealed } }),
  );
  expect(changes).toEqual(["refresh", "keep", "refresh"]);
  expect(decryptText(next, c.storedJson("secrets/db").pending, "db")).toBe("next");

  c.restart();
  const { secrets, certificates } = c.marathon.state;
  const [db, host] = [secrets.get("db")!, certificates.acmeHosts.get("h")!];
  expect([
    ...[db.sealed, ...db.rotatedOut!].map((sealed) => decryptText(next, { ...db, sealed }, "db")),
    ...[host.certificate!.pem, host.order!.key].map((one) => decryptText(next, one, acmeLabels.host("h"))),
    decryptText(next, certificates.acmeAccount!.key, acmeLabels.account),
    decryptText(next, secrets.get("raced")!, "raced"),
    decryptText(next, c.storedJson(`earlier-values/gone/${deleted.version}`), "gone"),
  ]).toEqual(["now", "earlier", "pem", "pem", "account", "latest", "deleted"]);
});
