import { expect, onTestFinished, test } from "vitest";
import { setMachines, withPublicAddresses } from "./machine-names.ts";

test.each([
  ["the login's host", "shop.test", undefined, [], ["shop.test:81"]],
  ["public addresses", "shop.test", "b.test", [], ["shop.test:81", "b.test:81"]],
  ["its own addresses inside the network", "10.0.0.1", undefined, [], ["10.0.0.1:81", "10.0.0.2:81"]],
  ["its own addresses behind ssh -L", "localhost", undefined, [], ["10.0.0.1:81", "10.0.0.2:81"]],
  ["the private address that it names", "shop.test", "b.test", [{ address: "10.0.0.2" }], ["shop.test:81", "10.0.0.2:81"]],
])("a service is shown at %s", (_, host, publicAddress, extendedListeners, expected) => {
  onTestFinished(() => setMachines([]));
  setMachines(
    [
      { name: "a", ip: "10.0.0.1", isResponder: true },
      { name: "b", ip: "10.0.0.2", publicAddress },
    ],
    host,
  );
  const addresses = ["10.0.0.1:81", "10.0.0.2:81"].map((address) => ({ kind: "tcp", address }));
  expect(
    withPublicAddresses({ addresses, routes: [], listeners: [{}], extendedListeners }).addresses.map(({ address }) => address),
  ).toEqual(expected);
});
