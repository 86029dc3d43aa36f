/** The removal log as a set of pages, and their encoding. */
import { expect, test } from "vitest";
import { firstPlacement } from "../../../../../../../src/core/fleet-model/placement.ts";
import {
  encodeEntry,
  encodePageHeader,
  entriesOf,
  isPage,
  type RemovalEntry,
  type RemovalPage,
} from "../../../../../../../src/core/fleet-model/removal-page.ts";
import { concat, Malformed } from "../../../../../../../src/core/kernel/bytes.ts";
import type { RowId } from "../../../../../../../src/core/kernel/id.ts";
import { signDraft } from "../../../../../../../src/core/driver/drafts.ts";
import { pageSetting, savedPages } from "../../../../../../../src/core/protocol/removals.ts";
import { RemovalLog, writerPagesMax } from "../../../../../../../src/core/rooms/fleet/envoys/removals/removal-log.ts";
import { decodeFrame, encodeFrame } from "../../../../../../../src/core/wire/frames.ts";
import { hostOf } from "../../../../../../support/harness-agents.ts";
import { envoyOf, keyOf, signerOf, toySignatures } from "../../../../../../support/toy-signatures.ts";

const writer = keyOf("north");
const header = encodePageHeader({ genesis: "1".repeat(64) as RowId, writer, nonce: "2".repeat(16) });

function removal(name: string): RemovalEntry {
  const order = { by: writer, isFinal: true, isFormer: false, rank: 3, wallS: 1_800_000_000 };
  const last = firstPlacement(keyOf("west"));
  return { type: "removal", envoy: envoyOf(name), hostname: hostOf(name), kind: "replace", last, ...order };
}

function signed(payload: Uint8Array, by = writer): RemovalPage {
  const made = signDraft({ type: "removals", slot: 0, payload }, signerOf(by), toySignatures);
  if (made.type !== "removals") throw new Error("no page");
  return made.page;
}

function pageOf(...names: readonly string[]): RemovalPage {
  return signed(concat(header, ...names.map((name) => encodeEntry(removal(name), writer))));
}

function logOf(...pages: readonly RemovalPage[]): RemovalLog {
  const log = new RemovalLog();
  for (const [slot, page] of pages.entries()) {
    const place = log.placeOf(page);
    if (place !== "held") log.put(place === "new" ? slot : place, page);
  }
  return log;
}

test("entries are stored and read back, and one of an unknown kind is passed over", () => {
  const token = "a".repeat(64);
  const entries: RemovalEntry[] = [
    removal("web"),
    { type: "undoing", envoy: envoyOf("web"), fence: 7, generation: 2 },
    { type: "revocation", token },
    { type: "use", token, envoy: envoyOf("db"), fence: 2 ** 35 },
  ];
  const later = Uint8Array.from([0, 34, ...new Uint8Array(32), 99, 0]);
  const { name, value } = pageSetting(
    4,
    signed(concat(header, later, ...entries.map((one) => encodeEntry(one, writer)))),
  );
  const [[slot, page] = [0, pageOf()]] = savedPages({ settings: new Map([[name, value]]) });
  expect(slot).toBe(4);
  expect(isPage(page.payload)).toBe(true);
  expect([...entriesOf(page.payload)]).toEqual(entries);
});

test("PL-103 a longer page replaces a shorter one, a rewritten one is kept beside it, in any order", () => {
  const pages = [pageOf("a"), pageOf("a", "b"), pageOf("a", "c", "d")];
  const logs = [logOf(...pages), logOf(...pages.toReversed())];
  expect(logs[0]?.digest()).toBe(logs[1]?.digest());
  expect(logs[0]?.digest()).not.toBe(logOf(...pages.slice(0, 2)).digest());
  for (const log of logs) {
    expect(log.pages().size).toBe(2);
    expect(["b", "c", "d", "e"].map((name) => log.removalsOf(envoyOf(name)).length)).toEqual([1, 1, 1, 0]);
  }
});

test("every entry is found while the index grows, and after a start", () => {
  const names = Array.from({ length: 30 }, (_, page) => Array.from({ length: 40 }, (_, at) => `web${page}-${at}`));
  const grown = logOf(...names.map((page) => pageOf(...page)));
  for (const log of [grown, new RemovalLog(grown.pages())])
    expect(names.flat().filter((name) => log.removalsOf(envoyOf(name)).length !== 1)).toEqual([]);
});

// A stolen bolt can write such entries, and they keep their space in the log after that bolt is removed.
test("very many entries about one envoy are put and looked up without comparing each with each", () => {
  const entry = encodeEntry(removal("web"), writer);
  const undoing = encodeEntry({ type: "undoing", envoy: envoyOf("web"), fence: 0, generation: 2 }, writer);
  const payload = concat(header, ...Array.from({ length: 80 }, () => [entry, undoing]).flat());
  const page = { payload, signature: new Uint8Array(64) };
  const log = new RemovalLog(new Map(Array.from({ length: 200 }, (_, slot) => [slot, page])));
  expect(log.removalsOf(envoyOf("web")).filter(({ undoneBy }) => undoneBy.length === 0)).toHaveLength(16_000);
});

test("a writer that has used up its slots may still lengthen its pages, and leaves room for others", () => {
  const page = pageOf("a");
  const log = new RemovalLog(new Map(Array.from({ length: writerPagesMax }, (_, slot) => [slot, page])));
  const asked = [
    log.hasRoom(0, writer),
    log.hasRoom(writerPagesMax, writer),
    log.hasRoom(writerPagesMax, keyOf("west")),
  ];
  expect(asked).toEqual([true, false, true]);
});

test("a page is taken from the network only whole, and with the signature of its writer", () => {
  const { payload } = pageOf("a", "b");
  const isRead = (page: RemovalPage): boolean => {
    const bytes = encodeFrame({ type: "request", request: { type: "removal-offer", page } });
    return !(decodeFrame(bytes, toySignatures) instanceof Malformed);
  };
  const pages = [signed(payload), signed(payload, keyOf("west")), signed(payload.slice(0, -1)), signed(header)];
  expect(pages.map(isRead)).toEqual([true, false, false, false]);
});
