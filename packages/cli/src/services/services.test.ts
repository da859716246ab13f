import { expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { printAppliedServices, showServices } from "./services.ts";

const endpoint = (id: string, state: string, weight: number) => ({ id, state, weight, host: "a", ports: [{ hostPort: 31_000 }] });
const web = {
  id: "/shop/web",
  ports: [{ name: "http" }],
  addresses: [
    { kind: "url", address: "http://shop.localhost:8000", portIndex: 0 },
    { kind: "dns", address: "web.shop.mesolite.internal" },
  ],
  problems: [],
  endpoints: [endpoint("old", "serving", 9), endpoint("canary", "serving", 1), endpoint("leaving", "draining", 1)],
};
const db = {
  id: "/shop/db",
  ports: [{}],
  addresses: [{ kind: "dns", address: "db.shop.mesolite.internal:5432", portIndex: 0 }],
  problems: [
    { code: "noDnsServer", text: "no DNS server is connected" },
    { code: "noServingInstance", text: "no instance is healthy" },
  ],
  endpoints: [endpoint("db", "notReady", 1)],
};

const certificates = [
  {
    host: "pay.example.com",
    services: ["/pay"],
    status: "valid",
    expiresAt: "2030-03-01T10:00:00.000Z",
    nextOrderAt: "2030-01-30T10:00:00.000Z",
  },
  { host: "www.example.com", secret: "tls", services: ["/other", "/pay"], status: "failed" },
];

/** Runs a command against a Marathon with these services, or without the route. */
async function output(
  services: readonly { id: string }[] | undefined,
  run: (marathon: string) => Promise<void>,
): Promise<string> {
  const marathon = await serve((request, response) => {
    const scope = new URL(request.url ?? "", "http://marathon").searchParams.get("app") ?? "";
    response
      .writeHead(services ? 200 : 404)
      .end(JSON.stringify({ certificates, services: services?.filter(({ id }) => id.startsWith(scope)) }));
  });
  let text = "";
  for (const stream of [process.stdout, process.stderr]) {
    const write = vi.spyOn(stream, "write").mockImplementation((chunk) => Boolean((text += String(chunk))));
    onTestFinished(() => write.mockRestore());
  }
  await run(marathon);
  return text;
}

const show = (id?: string, json?: true) => (marathon: string) =>
  showServices(id, { marathon, master: "", ...(json && { json }) });

test("lists the services of a group with their addresses and problems", async () => {
  expect(await output([db, web], show("shop"))).toBe(`SERVICE    SERVING  ADDRESSES
/shop/db   0 of 1   db.shop.mesolite.internal:5432
/shop/web  2 of 3   http://shop.localhost:8000 web.shop.mesolite.internal

/shop/db: no DNS server is connected
/shop/db: no instance is healthy
`);
});

test("shows the state of each instance of a service, and its share of the traffic", async () => {
  const text = await output([db, web], show("/shop/web"));
  expect(text).toMatch(/^http:\/\/shop.localhost:8000 +http +outside/m);
  expect(text).toMatch(/^old +serving +90% +a:31000\ncanary +serving +10% +a:31000\nleaving +draining +none/m);
});

test("shows a route that no proxy serves, which apply does not print as an address", async () => {
  const services = [{ ...web, addresses: [{ kind: "url", address: "http://shop.localhost", portIndex: 0, unserved: true }] }];
  expect(await output(services, show())).toContain("http://shop.localhost (no proxy serves it)");
  expect(await output(services, show("/shop/web"))).toMatch(/^http:\/\/shop.localhost +http +nowhere: no proxy serves it/m);
  expect(await output(services, (marathon) => printAppliedServices(marathon, () => true))).toBe("");
});

test("ends with the certificates of the services", async () => {
  expect(await output([{ ...web, id: "/pay" }], show())).toContain(`
CERTIFICATE      SOURCE      STATUS  EXPIRES (UTC)     NEXT ORDER
pay.example.com  ACME        valid   2030-03-01 10:00  2030-01-30 10:00
www.example.com  secret tls  failed  -                 -
`);
});

test("--json prints Marathon's list", async () => {
  expect(JSON.parse(await output([db, web], show("shop/db", true)))).toEqual([db]);
});

test("an unknown ID and an older Marathon are errors", async () => {
  await expect(output([db], show("/other"))).rejects.toThrow("No app or pod matches /other");
  await expect(output(undefined, show())).rejects.toThrow("This Marathon cannot list services");
});

test("apply prints the addresses and warnings of its own services, and nothing for an older Marathon", async () => {
  const applied = (marathon: string) => printAppliedServices(marathon, (id) => id !== "/other");
  expect(await output([db, web, { ...web, id: "/other" }], applied))
    .toBe(`/shop/db is at db.shop.mesolite.internal:5432 inside the cluster
/shop/db: warning: no DNS server is connected
/shop/web is at http://shop.localhost:8000
`);
  expect(await output(undefined, applied)).toBe("");
});

test("shows the networks of a service, and the addresses of its containers", async () => {
  const networked = {
    ...db,
    networks: [{ id: "/shop/default", aliases: ["db", "pg"] }],
    addresses: [{ kind: "dns", address: "db.shop.mesolite.internal", allPorts: true, isolated: true }],
    endpoints: [{ ...endpoint("db", "serving", 1), ipAddress: "10.32.0.4", networks: ["/shop/default"] }],
  };
  expect(await output([networked], show("/shop/db"))).toMatch(
    /all ports +its networks.*\/shop\/default +db pg.*10\.32\.0\.4 a:31000/s,
  );
  const open = { ...networked, addresses: [{ ...networked.addresses[0], isolated: false }] };
  expect(await output([open], show("/shop/db"))).toMatch(/all ports +the cluster/);
});
