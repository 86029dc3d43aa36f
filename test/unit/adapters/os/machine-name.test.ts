/** What a machine is called, as its resolver knows it; programs made here stand in for `hostname`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { askSystem, fullHostname } from "../../../../src/adapters/os/machine-name.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

function program(script: string): string {
  const path = join(tempFolder(), "hostname");
  writeFileSync(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return path;
}

test("the full hostname is what the system says, when it is the short one with a domain", () => {
  const knows = (full: string): string => fullHostname("web5", () => full);
  expect(knows("web5.b1.example.com\n")).toBe("web5.b1.example.com");
  expect(knows("WEB5.b1.example.com.")).toBe("WEB5.b1.example.com");
  for (const other of ["", "web5", "localhost", "web50.example.com", "host-17.provider.net", "web5.a web5.b"])
    expect(knows(other)).toBe("web5");
  expect(fullHostname("web5.b1.example.com", () => expect.fail("the resolver was asked"))).toBe("web5.b1.example.com");
});

test("a system that fails, has no such program or never answers leaves the short hostname", () => {
  expect(askSystem(program('[ "$*" = -f ] && echo web5.b1.example.com'))).toBe("web5.b1.example.com\n");
  expect(askSystem(program("echo web5.b1.example.com; exit 1"))).toBe("");
  expect(askSystem(join(tempFolder(), "nothing"))).toBe("");
  expect(askSystem(program("exec sleep 600"), 50)).toBe("");
});
