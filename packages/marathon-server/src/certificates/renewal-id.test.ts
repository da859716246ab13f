import { expect, test } from "vitest";
import { renewalId } from "./renewal-id.ts";

/** Made by OpenSSL, with the serial number 0x87654321 and the authority key identifier 69:88:5B:…:C8:D4. */
const der = Buffer.from(
  "MIIBDDCBv6ADAgECAgUAh2VDITAFBgMrZXAwDDEKMAgGA1UEAwwBYTAeFw0yNjEyMzAyMzI2MTdaFw0yNzAxMjkyMzI2MTdaMAwxCjAIBgNVBAMMAWEwKjAFBgMrZXADIQABA7bkeMPVP+eu3Pbl+JgI8ZifxjEfvaFlPTJkA099y6NCMEAwHwYDVR0jBBgwFoAUaYhba4dGQEHhs3uEe6CuLN4ByNQwHQYDVR0OBBYEFDIX7n5bJWOSzTYYLprcUa+bITJiMAUGAytlcANBAG31URq5H511UAwcjMJk9FElgs3imzeoeU/FFL9OwWSJgzYkjZFUqPda85ZqOvzbE49c+P6mDXbigcvEYEwasgk=",
  "base64",
);

test("the ID keeps the leading zero of the serial number", () => {
  expect(renewalId(der)).toBe("aYhba4dGQEHhs3uEe6CuLN4ByNQ.AIdlQyE");
});

test("a malformed certificate does not throw", () => {
  expect(renewalId(der.subarray(0, 60))).toBeUndefined();
  for (const i of der.keys()) expect(() => renewalId(Buffer.from(der).fill(0xff, i, i + 1))).not.toThrow();
});
