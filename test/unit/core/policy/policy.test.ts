/** Policies as data: which catalog a hostname gets, variables, order, and their bytes. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Malformed } from "../../../../src/core/kernel/bytes.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import { decodeUtf8, encodeUtf8 } from "../../../../src/core/kernel/utf8.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { decodeCatalog, decodePolicy, encodeCatalog, encodePolicy } from "../../../../src/core/policy/codec.ts";
import { fillText, namesIn, unescapeBraces } from "../../../../src/core/policy/fill.ts";
import { catalogOf, LivePolicy, policyDigest } from "../../../../src/core/policy/live.ts";
import { sortResources } from "../../../../src/core/policy/order.ts";
import type { Policy } from "../../../../src/core/policy/policy.ts";
import { resourceId, type FileResource, type Resource } from "../../../../src/core/policy/resource.ts";
import { anyCharacter } from "../../../support/any-character.ts";

const file = (path: string, more: Partial<FileResource> = {}): FileResource => ({
  kind: "file",
  path,
  ensure: "present",
  content: "",
  mode: null,
  owner: null,
  group: null,
  dependsOn: [],
  notify: [],
  ...more,
});
const policy: Policy = {
  lines: [
    { match: "web*.example.com", crates: ["motd", "web"], variables: [["greeting", "welcome"]] },
    { match: "*.example.com", crates: ["motd"], variables: [] },
  ],
  crates: [
    {
      name: "motd",
      variables: [["greeting", "hello"]],
      resources: [file("/etc/motd", { content: "{{ greeting }} on {{ envoy.hostname }} {{{{" })],
    },
    { name: "web", variables: [], resources: [file("/srv/index.html", { dependsOn: ["file /etc/motd"] })] },
  ],
  sources: [{ path: "envoys.vgo", text: "..." }],
};
const host = (text: string): Hostname => text as Hostname;

function contentAt(live: LivePolicy, name: string): string {
  const resources = decodeCatalog(required(live.catalogFor(host(name)), "a line matches").bytes);
  if (resources instanceof Malformed) throw resources;
  const [first] = resources;
  return first?.kind === "file" ? first.content : "";
}

test("PO-1 policies and catalogs come back from their bytes, and no other bytes are one", async () => {
  const bytes = encodePolicy(policy);
  expect(decodePolicy(bytes)).toEqual(policy);
  expect(policyDigest(bytes)).toMatch(/^[0-9a-f]{64}$/);
  const all: Resource[] = [
    file("/a", { mode: "0644", owner: "root" }),
    {
      kind: "command",
      name: "x",
      run: "true",
      unless: null,
      onlyIf: "test -e /a",
      creates: null,
      cwd: null,
      timeoutS: 60,
      refreshOnly: true,
      dependsOn: [],
      notify: [],
    },
    { kind: "service", name: "web", running: true, enabled: null, dependsOn: [], notify: [] },
  ];
  expect(decodeCatalog(encodeCatalog(all))).toEqual(all);
  expect(decodePolicy(bytes.subarray(0, bytes.length - 1))).toBeInstanceOf(Malformed);
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), (any) => {
      for (const read of [decodePolicy, decodeCatalog] as const) {
        const value = read(any);
        if (value instanceof Malformed) continue;
        const again = read === decodePolicy ? encodePolicy(value as Policy) : encodeCatalog(value as Resource[]);
        expect(again).toEqual(any);
      }
    }),
  );
});

test("PO-2 the first line that matches gives the catalog, and it is made once", () => {
  const live = new LivePolicy(policy, 3, policyDigest(encodePolicy(policy)));
  const web = live.catalogFor(host("web1.example.com"));
  expect(live.catalogFor(host("web2.example.com"))).toBe(web);
  const other = live.catalogFor(host("db1.example.com"));
  expect(other?.fingerprint).not.toBe(web?.fingerprint);
  expect(live.catalogFor(host("db1.elsewhere.net"))).toBeNull();
  expect(catalogOf([]).fingerprint).toMatch(/^[0-9a-f]{32}$/);
});

test("of large catalogs the newest are held, and the others are the same when made again", () => {
  const content = "x".repeat(262_000);
  const crates = [{ name: "large", variables: [], resources: [1, 2, 3, 4].map((at) => file(`/${at}`, { content })) }];
  const lines = Array.from({ length: 17 }, (_, at) => ({ match: `h${at}`, crates: ["large"], variables: [] }));
  const live = new LivePolicy({ lines, crates, sources: [] }, 1, "");
  const first = live.catalogFor(host("h0"));
  for (const { match } of lines) expect(live.fingerprintFor(host(match))).toBe(first?.fingerprint);
  const last = live.catalogFor(host("h16"));
  expect(live.catalogFor(host("h16")) === last).toBe(true);
  const again = live.catalogFor(host("h0"));
  expect(again === first).toBe(false);
  expect(again?.fingerprint).toEqual(first?.fingerprint);
});

test("BO-6 a live policy is written down as its bytes and comes back the same", () => {
  const bytes = encodePolicy(policy);
  const live = new LivePolicy(policy, 3, policyDigest(bytes));
  expect(live.image()).toEqual({ version: 3, digest: policyDigest(bytes), row: null, bytes });
  const again = LivePolicy.restore(live.image());
  expect(again.policy).toEqual(policy);
  expect(again.catalogFor(host("web1.example.com"))).toEqual(live.catalogFor(host("web1.example.com")));
});

test("values of the line come before those of the crate, and the machine's stay as written", () => {
  const live = new LivePolicy(policy, 1, "");
  expect(contentAt(live, "web1.example.com")).toBe("welcome on {{ envoy.hostname }} {{{{");
  expect(contentAt(live, "db1.example.com")).toBe("hello on {{ envoy.hostname }} {{{{");
  expect(namesIn("{{ a }} {{{{ b }} {{a}}{{ envoy.os }}")).toEqual(["a", "envoy.os"]);
  const filled = fillText("{{ envoy.os }} {{{{", (name) => (name === "envoy.os" ? "linux" : undefined));
  expect(unescapeBraces(filled)).toBe("linux {{");
});

test("PO-4 dependencies come first, what is notified later, and the rest as written", () => {
  const a = file("/a", { dependsOn: ["file /c"] });
  const b = file("/b");
  const c = file("/c", { notify: ["file /d"] });
  const d = file("/d");
  const ordered = sortResources([d, a, b, c]);
  expect(ordered.ok && ordered.resources.map(resourceId)).toEqual(["file /c", "file /d", "file /a", "file /b"]);
  expect(sortResources([a, b])).toEqual({ ok: false, type: "unknown", from: "file /a", id: "file /c" });
  expect(sortResources([b, file("/b", { content: "other" })])).toEqual({ ok: false, type: "twice", id: "file /b" });
  const ring = sortResources([file("/x", { dependsOn: ["file /y"] }), file("/y", { dependsOn: ["file /x"] })]);
  expect(ring).toEqual({ ok: false, type: "cycle", cycle: ["file /x", "file /y", "file /x"] });
});

test("PO-1 texts of all scripts and lengths have the bytes that UTF-8 gives them, and no others are text", async () => {
  const long = fc.tuple(fc.integer({ min: 4_090, max: 8_200 }), fc.string({ unit: anyCharacter, maxLength: 4 }));
  const texts = fc.oneof(
    fc.string({ unit: anyCharacter }),
    long.map(([length, end]) => "x".repeat(length) + end),
    long.map(([length, end]) => end + "x".repeat(length) + end),
  );
  await fc.assert(
    fc.property(texts, (text) => {
      const bytes = new TextEncoder().encode(text);
      expect(Buffer.compare(encodeUtf8(text), bytes)).toBe(0);
      expect(decodeUtf8(bytes)).toBe(new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes));
    }),
  );
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 12 }), (bytes) => {
      let text: string | undefined;
      try {
        text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
      } catch {
        text = undefined;
      }
      expect(decodeUtf8(bytes)).toBe(text);
    }),
    { numRuns: 2_000 },
  );
});
