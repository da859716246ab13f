import { expect, test } from "vitest";
import { readClasses, readSets } from "./counters.ts";

test("parses nft counters by set and class", () => {
  const elem = [
    { elem: { val: "none", counter: { packets: 17, bytes: 884 } } },
    { elem: { val: "4d65:12", counter: { packets: 2, bytes: 3000 } } },
  ];
  const text = JSON.stringify({
    nftables: [
      { metainfo: { version: "1.0.6" } },
      { set: { name: "arrivals", table: "t", elem } },
      { set: { name: "receipts", table: "t" } },
    ],
  });
  expect(readSets(text)).toEqual(
    new Map([
      ["arrivals", new Map([[0x12, { packets: 2, bytes: 3000 }]])],
      ["receipts", new Map()],
    ]),
  );
});

test("parses tc class statistics and skips the qdisc's own classes", () => {
  const text = `class htb 4d65:1 root rate 98Mbit ceil 98Mbit burst 20000b cburst 20000b
 Sent 9 bytes 9 pkt (dropped 9, overlimits 9 requeues 9)
 backlog 0b 0p requeues 0
 lended: 0 borrowed: 0 giants: 0

class htb 4d65:12 parent 4d65:1 prio 0 rate 20Mbit ceil 98Mbit burst 20000b cburst 20000b
 Sent 28168726 bytes 18647 pkt (dropped 3, overlimits 7812 requeues 1)
 backlog 118Kb 82p requeues 0
 lended: 12 borrowed: 3 giants: 0
`;
  const sent = { bytes: 28168726, packets: 18647, drops: 3, overlimits: 7812, requeues: 1, backlog: 118 * 1024, qlen: 82 };
  expect(readClasses(text)).toEqual(new Map([[0x12, sent]]));
});
