import type { Random } from "@mesolite/base";
import { hasRecords, noRecords, type RecordSet, type Soa, type SrvRecord, type Zone } from "../records/record-set.ts";
import * as codecs from "./codecs.ts";
import { headerBytes, type Query, rcodes, recordTypes } from "./read-query.ts";
import { headerFlags, ResponseWriter, sections } from "./response-writer.ts";

export interface AnswerContext {
  readonly soa: Soa;
  /** The flags of every response. */
  readonly flags: number;
  readonly setsTruncateBit: boolean;
  readonly random: Random;
  /** Whether the zone has only the records of the previous run, which may lack the newest names. */
  readonly isCatchingUp?: (zone: Zone) => boolean;
  readonly serial: () => number;
  readonly nowMs: () => number;
}

/** The offset of the target in an SRV record whose owner is a pointer. */
const srvTargetOffset = 18;

/**
 * Answers a query from one of the server's zones.
 * @param name the name in the question, relative to the zone
 */
export function answerQuery(query: Query, zone: Zone, name: string, maxBytes: number, context: AnswerContext): Buffer {
  const { type } = query;
  const { soa, flags } = context;
  const writer = new ResponseWriter(query, maxBytes);
  const found = name === "" ? noRecords : zone.lookup(zone.isMesosDns ? name.replaceAll(".*", "") : name);
  if (found === "unknown") return writer.finish(rcodes.servFail, flags);
  if (name !== "" && (found === "absent" || !hasRecords(found)) && !zone.neverWaits && context.isCatchingUp?.(zone))
    return writer.finish(rcodes.servFail, flags);

  if (found !== "absent") addAnswers(writer, type, found, zone.ttlSeconds, context);
  const isZoneQuery = type === recordTypes.SOA || type === recordTypes.NS;
  if (writer.end === query.questionEnd && !writer.isFull) {
    // mesos-dns responds to SOA and NS queries for any name, and in the authority section.
    const section = isZoneQuery && name === "" && !zone.isMesosDns ? sections.answer : sections.authority;
    const owner = isZoneQuery && zone.isMesosDns ? headerBytes : zone.domain;
    if (type === recordTypes.NS && (zone.isMesosDns || name === ""))
      writer.add(section, owner, recordTypes.NS, zone.ttlSeconds, codecs.ns, soa.mname);
    else if (type !== recordTypes.SRV || !zone.isMesosDns) {
      const minimum = zone.isMesosDns ? soa.minimum : zone.negativeTtlSeconds;
      writer.add(section, owner, recordTypes.SOA, zone.negativeTtlSeconds, codecs.soa, {
        ...soa,
        minimum,
        serial: context.serial(),
      });
    }
  }
  const isAbsent = found === "absent" && !(zone.isMesosDns && (isZoneQuery || type === recordTypes.SRV));
  const truncated = writer.isFull && context.setsTruncateBit ? headerFlags.truncated : 0;
  return writer.finish(isAbsent ? rcodes.nxDomain : rcodes.noError, flags | headerFlags.authoritative | truncated);
}

function addAnswers(
  writer: ResponseWriter,
  type: number,
  records: RecordSet,
  ttl: number,
  { random, nowMs }: AnswerContext,
): void {
  const { A, AAAA, PTR, SRV, ANY } = recordTypes;
  const start = writer.end;
  if (type === A || type === ANY) {
    const add = (address: string): boolean => writer.add(sections.answer, headerBytes, A, ttl, codecs.a, address);
    if (records.first !== undefined) add(records.first);
    inRandomOrder(records.ipv4, random, (address) => address === records.first || add(address));
  }
  if (records.ptr !== undefined && (type === PTR || type === ANY))
    writer.add(sections.answer, headerBytes, PTR, ttl, codecs.ptr, records.ptr);
  if (type === AAAA || type === ANY)
    inRandomOrder(records.ipv6, random, (address) => writer.add(sections.answer, headerBytes, AAAA, ttl, codecs.aaaa, address));
  if (type === SRV || type === ANY) addSrv(writer, records.srv, ttl, random);
  if (writer.end > start)
    for (const lease of records.leases) lease.cachedUntilMs = Math.max(lease.cachedUntilMs, nowMs() + ttl * 1_000);
}

/** Adds one address of each family for each target. If the addresses do not all fit, the response has none. */
function addSrv(writer: ResponseWriter, records: SrvRecord[], ttl: number, random: Random): void {
  const targets = new Map<string, { readonly owner: string | number; readonly addresses: readonly string[] }>();
  inRandomOrder(records, random, ({ target, port, weight, addresses }) => {
    targets.set(target, { owner: ResponseWriter.reference(target, writer.end + srvTargetOffset), addresses });
    return writer.add(sections.answer, headerBytes, recordTypes.SRV, ttl, codecs.srv, { priority: 0, weight, port, target });
  });
  const answersEnd = writer.end;
  for (const { owner, addresses } of writer.isFull ? [] : targets.values()) {
    const ipv4 = addresses.find((address) => !address.includes(":"));
    const ipv6 = addresses.find((address) => address.includes(":"));
    if (ipv4 !== undefined) writer.add(sections.additional, owner, recordTypes.A, ttl, codecs.a, ipv4);
    if (ipv6 !== undefined) writer.add(sections.additional, owner, recordTypes.AAAA, ttl, codecs.aaaa, ipv6);
  }
  if (writer.isFull) writer.dropAdditionals(answersEnd);
}

/** Shuffles in place, but only as far as `visit` returns true. A truncated response is thus a fair sample and costs no more. */
function inRandomOrder<Item>(items: Item[], random: Random, visit: (item: Item) => boolean): void {
  for (let index = 0; index < items.length; index++) {
    const other = index + random.int(items.length - index);
    const item = items[other] as Item;
    items[other] = items[index] as Item;
    items[index] = item;
    if (!visit(item)) return;
  }
}
