import { expect, test } from "vitest";
import { wrappingParts } from "./name.tsx";

test.each([
  ["/shop/recommendations/web", ["/shop/", "recommendations/", "web"]],
  ["/shop/", ["/shop/"]],
  ["node7.example.org:5051", ["node7.", "example.", "org:5051"]],
  ["10.0.0.11:5051", ["10.0.0.11:5051"]],
  ["notification-dispatcher", ["notification-dispatcher"]],
  ["x".repeat(45), ["x".repeat(20), "x".repeat(20), "x".repeat(5)]],
  ["", [""]],
])("%j wraps between %j", (text, parts) => {
  expect(wrappingParts(text)).toEqual(parts);
});
