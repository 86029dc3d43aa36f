/** A publish warns of the machines that cannot do what it asks. */
import { expect, test } from "vitest";
import { readStacks } from "../../../../../../src/adapters/compiler/stacks.ts";
import { unableText } from "../../../../../../src/adapters/wording/applied-text.ts";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import { needsPackageManager } from "../../../../../../src/core/policy/kinds/needs.ts";
import { playLines } from "../../../../../support/play-lines.ts";
import { askSim, threeBolts } from "../../../../../support/sim-fleet.ts";

const crate = `variables: {homes: {debian: a, alpine: b}}
assert: [{that: envoy.system != "rocky", message: "Not for {{ envoy.release }}."}]
resources:
  - directory: "/{{ homes[envoy.family] }}"
  - package: [curl, git]
  - {package: mod_ssl, when: envoy.family == "redhat"}
  - {package: NetworkManager, when: envoy.family != "alpine"}
  - {apt_repository: own, url: "file:/srv", suite: ./, when: envoy.system != "alpine"}
  - {service: crond, running: true, when: envoy.hostname == "db2.b3.example.com"}`;

test("a publish and its dry run name them by system and cause, on all bolts, unless a condition spares them", () => {
  const verdict = playLines([
    ...threeBolts.slice(0, 5),
    '  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}',
    '  - {at: 30s, do: enroll, on: b3, envoys: 3, hostname: "db{n}.b3.example.com"}',
    '  - {at: 40s, do: set-facts, envoys: "db*", facts: {system: alpine, family: alpine}}',
    '  - {at: 40s, do: set-facts, envoys: "web1.*", facts: {system: rocky, family: redhat, release: "9.4"}}',
    "settle: 90s",
  ]);
  const lines = '[{match: "db3.*", crates: []}, {match: "*", crates: [c]}]';
  const read = readStacks(
    [
      { path: "configcrates/c.vgo", text: crate },
      { path: "envoys.vgo", text: lines },
    ],
    "s",
  );
  const policy = encodePolicy(read.ok ? read.policy : expect.fail(JSON.stringify(read.problems)));
  for (const dryRun of [true, false]) {
    const answer = askSim(verdict, "b1", { type: "config-publish", policy, comment: "", dryRun });
    expect(answer.type === "published" ? answer.unable?.map(unableText) : answer).toEqual([
      expect.stringMatching(/^2 machines with alpine \(db1.*db2.* package curl.* package git; .* Red Hat family/u),
      expect.stringMatching(/^1 machine with alpine \(db2.* service crond; that needs systemd/u),
      expect.stringMatching(/^1 machine with debian \(web2.* apply package NetworkManager; .* apt accepts/u),
      expect.stringMatching(/^1 machine with rocky \(web1.* apply apt_repository own; .* Debian family/u),
      expect.stringMatching(
        /^1 machine with rocky \(web1.* will apply nothing at all.*Not for 9\.4.*crate c: homes has no key redhat/u,
      ),
    ]);
  }
});

test.each([
  ["rocky", 9, 6, "mod_ssl", null],
  ["amzn", 2023, 6, "perl(Net::SSLeay)", null],
  ["rocky", 9, 5, "httpd", "an agent of 0.3.0 or later"],
  ["rocky", 9, 6, "libc6:i386", "a name that dnf accepts"],
  ["amzn", 2, 6, "httpd", "dnf 4"],
  ["fedora", 41, 6, "httpd", "dnf 4"],
])("on %s %i with an agent of level %i, the package %s needs %s", (system, major, level, name, needs) => {
  expect(needsPackageManager({ system, family: "redhat", major, level }, { name })).toBe(needs);
});
