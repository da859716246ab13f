/** The responses of `/v1/enumerate` and `/v1/axfr`. They are generated piece by piece, because a cluster has millions of records. */
import type { Catalog } from "../records/catalog.ts";
import { isDnsName } from "../records/dns-names.ts";
import type { RecordSet } from "../records/record-set.ts";
import type { IndexedTask } from "../records/task-index.ts";
import type { DnsSettings } from "../settings/dns-settings.ts";

const valuesByType = {
  A: ({ ipv4 }: RecordSet) => ipv4,
  AAAA: ({ ipv6 }: RecordSet) => ipv6,
  SRV: ({ srv }: RecordSet) => srv.map(({ target, port }) => `${target}.:${port}`),
};

/** An empty piece lets the writer yield to other work. */
const pause = "";

export function* enumeration({ cluster, tasks, mesosZone }: Catalog): Generator<string> {
  const byFramework = new Map(
    [...cluster.frameworks.values()].map(({ id, name }) => [id, { name, members: [] as IndexedTask[] }]),
  );
  for (const indexed of tasks.all()) {
    byFramework.get(indexed.task.frameworkId)?.members.push(indexed);
    yield pause;
  }
  yield '{"frameworks":[';
  for (const [frameworkIndex, { name, members }] of [...byFramework.values()].entries()) {
    yield `${frameworkIndex > 0 ? "," : ""}{"name":${JSON.stringify(name)},"tasks":[`;
    for (const [taskIndex, indexed] of members.entries()) {
      const records = [...mesosZone.taskRecords(indexed)].flatMap(([relative, set]) =>
        Object.entries(valuesByType).flatMap(([rtype, valuesOf]) =>
          valuesOf(set).map((host) => ({ name: `${relative}.${mesosZone.domain}.`, host, rtype })),
        ),
      );
      yield (taskIndex > 0 ? "," : "") + JSON.stringify({ name: indexed.task.name, id: indexed.task.id, records });
    }
    yield "]}";
  }
  yield "]}";
}

export function* zoneTransfer(catalog: Catalog, { ttlSeconds, soa, domain, effective }: DnsSettings): Generator<string> {
  const header = {
    TTL: ttlSeconds,
    Serial: catalog.serial,
    RefreshSeconds: effective.RefreshSeconds,
    Mname: `${soa.mname}.`,
    Rname: `${soa.rname}.`,
    Domain: domain,
  };
  yield `${JSON.stringify(header).slice(0, -1)},"Records":{`;
  for (const [type, valuesOf] of Object.entries(valuesByType)) {
    yield `${type === "A" ? "" : ","}"${type}s":{`;
    let separator = "";
    for (const name of distinctNames(catalog)) {
      const isWanted = name !== pause && name.startsWith("_") === (type === "SRV") && isDnsName(`${name}.${domain}`);
      const found = isWanted ? catalog.mesosZone.lookup(name) : "absent";
      const values = typeof found === "string" ? [] : valuesOf(found);
      yield values.length === 0 ? pause : `${separator}${JSON.stringify(`${name}.${domain}.`)}:${JSON.stringify(values)}`;
      if (values.length > 0) separator = ",";
    }
    yield "}";
  }
  yield "}}";
}

function* distinctNames({ tasks, mesosZone }: Catalog): Generator<string> {
  const seen = new Set(mesosZone.clusterNames());
  yield* seen;
  for (const indexed of tasks.all()) {
    yield pause;
    for (const [name, , isShared] of mesosZone.taskRecords(indexed)) {
      if (seen.has(name)) continue;
      if (isShared) seen.add(name);
      yield name;
    }
  }
}
