/** Services where there is no systemd, or a root: what is refused. With systemd: service-systemd.medium.test.ts. */
import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { a, outcomeIn, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

test("services are not touched inside a root, and names that are none are refused", async () => {
  const told = await outcomeIn(tempFolder(), a("service", { name: "nginx", running: true }));
  expect(told?.detail).toMatch(/^SERVICE_IN_ROOT: Services belong to the whole machine; .*\(nginx\)/);
  for (const name of ["-H host", "a b", "", "a/b", "--now"]) {
    expect(await resultsIn(null, [a("service", { name })])).toEqual(["failed SERVICE_NAME"]);
  }
});

test.skipIf(existsSync("/run/systemd/system"))("a machine without systemd says so", async () => {
  const told = await outcomeIn(null, a("service", { name: "nginx", running: true }));
  expect(told?.detail).toMatch(/^NO_SYSTEMD: This machine is not run by systemd; .*\(nginx\)/);
});
