/** Files with a `source` on a real disk, from bolts whose answers the test gives. */
import { chmodSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { AgentReply } from "../../../../src/core/fleet-model/agent.ts";
import { readOrThrow } from "../../../../src/core/kernel/bytes.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { fileLimits } from "../../../../src/core/policy/file-source.ts";
import type { FileResource } from "../../../../src/core/policy/resource.ts";
import { sourceUnavailable } from "../../../../src/core/rooms/policy/policy/refusals.ts";
import { decodeAgentRequest, encodeAgentReply } from "../../../../src/core/wire/agent-frames.ts";
import { BoltDownloads } from "../../../../src/programs/agent/download.ts";
import type { Download } from "../../../../src/programs/agent/resources/files/source-cache.ts";
import { a, applyIn, outcomeIn, refreshesInMemory, resultsIn } from "../../../support/apply-catalog.ts";
import { digestOf, testFile, type TestFile } from "../../../support/file-sources.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { keyOf, toySignatures } from "../../../support/toy-signatures.ts";
import { GaveWay } from "../../../../src/programs/agent/resources/commands/program-result.ts";

const large = testFile("large", 300_000);
const text = testFile("text", "a {{ b }} {{{{\n");
const binary = testFile("bin", "\0");
const fileOf = ({ source }: TestFile): FileResource => a("file", { path: source.path.slice("files".length), source });

/** Null: the bolt is not reached. */
type Answering = (digest: string, from: number) => AgentReply | null;
const sound: Answering = (digest, from) => {
  const bytes = [large, text, binary].find(({ source }) => source.digest === digest)?.bytes ?? new Uint8Array(0);
  return { type: "file-part", bytes: bytes.slice(from, from + fileLimits.partBytes) };
};
const lying: Answering = () => ({ type: "file-part", bytes: new Uint8Array(text.source.size) });
const lacking: Answering = () => ({ type: "refused", refusal: sourceUnavailable("it is gone") });
const silent: Answering = () => null;

function from(
  bolts: readonly Answering[],
  shutdown = new AbortController().signal,
  withdrawn = new AbortController().signal,
): { download: Download } {
  const endpoints = bolts.map((_, at) => ({ bolt: keyOf(`b${at}`), addresses: [], tlsPin: String(at) }));
  const downloads = new BoltDownloads({
    hostname: "web1" as Hostname,
    endpoints,
    verifier: toySignatures,
    shutdown,
    withdrawn,
    send: ({ endpoint, bytes }) => {
      const request = readOrThrow(decodeAgentRequest(bytes, toySignatures));
      const answer = bolts[Number(endpoint.tlsPin)] ?? silent;
      const reply = request.type === "file-part" ? answer(request.digest, request.from) : null;
      if (reply === null) return Promise.resolve({ ok: false, why: "unreachable", detail: "connection refused" });
      return Promise.resolve({ ok: true, reply: encodeAgentReply(reply) });
    },
  });
  return { download: (source, following) => downloads.fetch(source, following) };
}

test("a dry run tells by the digest what would change, and shows lines only of text that is here", async () => {
  const root = tempFolder();
  const stateFolder = tempFolder();
  const dry = async (file: TestFile): Promise<string | undefined> =>
    (await outcomeIn(root, fileOf(file), { stateFolder, dryRun: true, ...from([sound]) }))?.detail;
  expect(await dry(text)).toMatch(/^new file, 15 bytes.*\nbecomes files\/text .*not on this machine/u);
  writeFileSync(join(root, "large"), large.bytes);
  expect(await dry(large)).toBeUndefined();
  writeFileSync(join(root, "large"), large.bytes.with(-1, 0).with(-2, 0));
  expect(await dry(large)).toMatch(/^content, 300000 -> 300000 bytes\n.*too large to show$/u);
  expect(readdirSync(stateFolder)).toEqual([]);
  await resultsIn(root, [text, binary].map(fileOf), { stateFolder, ...from([sound]) });
  for (const name of ["text", "bin"]) writeFileSync(join(root, name), "old\n");
  expect(await dry(text)).toContain("-old\n+a {{ b }} {{{{");
  expect(await dry(binary)).toBe("content, not text\n4 bytes -> 1 byte, not text");
});

test("EV-6 drift is repaired from sound copies without a bolt, and other copies go", async () => {
  const root = tempFolder();
  const stateFolder = tempFolder();
  const offline = (...files: TestFile[]): Promise<string[]> =>
    resultsIn(root, files.map(fileOf), { stateFolder, ...from([silent]) });
  const copy = join(stateFolder, "files", text.source.digest);
  await resultsIn(root, [fileOf(large)], { stateFolder, ...from([sound]) });
  rmSync(join(root, "large"));
  writeFileSync(join(root, "text"), text.bytes);
  writeFileSync(copy, new Uint8Array(text.source.size));
  expect(await offline(large, text, testFile("empty", ""))).toEqual(["changed", "ok", "changed"]);
  expect(digestOf(readFileSync(join(root, "large")))).toBe(large.source.digest);
  rmSync(join(root, "text"));
  expect(await offline(text)).toEqual(["changed"]);
  expect(readdirSync(join(stateFolder, "files"))).toEqual([text.source.digest]);
  for (const path of [copy, join(root, "text")]) writeFileSync(path, new Uint8Array(text.source.size));
  expect(await offline(text)).toEqual(["failed SOURCE_UNREACHABLE"]);
});

test("EV-6 without any copy a file is still written, checked, and given its mode", async () => {
  const root = tempFolder();
  const stateFolder = tempFolder();
  writeFileSync(join(stateFolder, "files"), "in the way");
  const checked = [text, binary].map((file) => ({ ...fileOf(file), check: "grep -q a %s" }));
  expect(await resultsIn(root, checked, { stateFolder, ...from([sound]) })).toEqual(["changed", "failed CHECK_FAILED"]);
  chmodSync(join(root, "text"), 0o666);
  expect(await resultsIn(root, [{ ...fileOf(text), mode: "0600" }], from([silent]))).toEqual(["changed"]);
});

test.each([
  ["SOURCE_UNREACHABLE", silent],
  ["SOURCE_DAMAGED", lying],
  ["SOURCE_UNAVAILABLE", lacking],
])("FI-10 %s fails one resource and leaves the old file, unless another bolt helps", async (code, bolt) => {
  const root = tempFolder();
  writeFileSync(join(root, "text"), "old");
  expect(await resultsIn(root, [fileOf(text), a("file")], from([bolt]))).toEqual([`failed ${code}`, "changed"]);
  expect(readFileSync(join(root, "text"), "utf8")).toBe("old");
  expect(await resultsIn(root, [fileOf(text)], from([bolt, sound]))).toEqual(["changed"]);
});

test("FI-10 a wait and a lost part fail nothing, silent bolts are asked once, and a stop ends a wait", async () => {
  const wait = { type: "wait", retryMs: 1, refusal: sourceUnavailable("it is still fetching it") } as const;
  let asked = 0;
  const halting: Answering = (digest, at) => (++asked === 1 ? wait : asked === 4 ? null : sound(digest, at));
  expect(await resultsIn(tempFolder(), [fileOf(large)], from([halting]))).toEqual(["changed"]);
  asked = 0;
  const counted: Answering = () => (++asked > 0 ? null : wait);
  await resultsIn(tempFolder(), [large, text].map(fileOf), from(Array.from({ length: 9 }, () => counted)));
  // Each of three bolts is asked for the first window.
  expect(asked).toBe(6);
  const shutdown = new AbortController();
  const fetching = from([() => ({ ...wait, retryMs: 100_000 })], shutdown.signal).download(text.source);
  shutdown.abort();
  await expect(fetching).rejects.toThrow("was stopped");
});

test("FI-12 a rollback ends a download that waits, and its resource is skipped", async () => {
  const rollback = new AbortController();
  const fetching: Answering = () => {
    queueMicrotask(() => rollback.abort());
    return { type: "wait", retryMs: 100_000, refusal: sourceUnavailable("it is still fetching it"), fetchedBytes: 1 };
  };
  expect(await resultsIn(tempFolder(), [fileOf(large)], from([fetching], undefined, rollback.signal))).toEqual([
    "skipped",
  ]);
});

test("FI-12 a run asks ahead for the small files that it lacks, and for each once", async () => {
  const files = Array.from({ length: 6 }, (_, at) => testFile(`small${at}`, 9));
  const root = tempFolder();
  const writtenWhenAsked: number[] = [];
  const bolt: Answering = (digest) => {
    writtenWhenAsked.push(readdirSync(root).length);
    return {
      type: "file-part",
      bytes: files.find(({ source }) => source.digest === digest)?.bytes ?? new Uint8Array(0),
    };
  };
  await resultsIn(root, files.map(fileOf), from([bolt]));
  expect([writtenWhenAsked, readdirSync(root).length]).toEqual([[0, 1, 1, 1, 1, 1], 6]);
});

/** Applies resources until the first download, at which the run gives way. */
function givingWay(): { download: Download; withdrawn: AbortSignal } {
  const ending = new AbortController();
  const { download } = from([silent], undefined, ending.signal);
  return { withdrawn: ending.signal, download: (source) => (ending.abort(new GaveWay()), download(source)) };
}

test("FI-14 the changes and notifications of runs that gave way go with the next, and their file notifies nobody", async () => {
  const root = tempFolder();
  const state = { stateFolder: tempFolder(), refreshes: refreshesInMemory() };
  const command = (name: string) => a("command", { name, run: `echo ${name} >> ran`, refreshOnly: true });
  const rest = [{ ...fileOf(large), notify: ["command restart"] }, command("reload"), command("restart")];
  const motd = a("file", { path: "/motd", content: "one", notify: ["command reload"] });
  const [twice, dropped] = ["/twice", "/dropped"].map((path) => a("file", { path, content: "one" })) as [
    FileResource,
    FileResource,
  ];
  await applyIn(root, [motd, twice, ...rest], { ...state, ...givingWay() });
  const second = await applyIn(root, [motd, twice, dropped, ...rest], { ...state, ...givingWay() });
  expect(second.counts).toEqual({ ok: 0, changed: 3, failed: 0, skipped: 3 });
  const last = [motd, { ...twice, content: "two" }, ...rest.slice(1)];
  const { counts, outcomes } = await applyIn(root, last, state);
  expect(counts).toEqual({ ok: 1, changed: 4, failed: 0, skipped: 0 });
  expect(outcomes.map(({ id }) => id).sort()).toEqual(["command reload", "file /dropped", "file /motd", "file /twice"]);
  expect(outcomes.find(({ id }) => id === "file /twice")?.detail).toMatch(/^new file.*; then /u);
  expect(readFileSync(join(root, "ran"), "utf8")).toBe("reload\n");
  expect((await applyIn(root, last, state)).counts.changed).toBe(0);
});

test("FI-14 a run that has failed before it gave way leaves nothing to the next", async () => {
  const root = tempFolder();
  const stateFolder = tempFolder();
  const motd = a("file", { path: "/motd", content: "one" });
  const failing = a("command", { name: "fails", run: "false" });
  const { counts } = await applyIn(root, [motd, failing, fileOf(large)], { stateFolder, ...givingWay() });
  expect(counts).toEqual({ ok: 0, changed: 1, failed: 1, skipped: 1 });
  expect((await applyIn(root, [motd], { stateFolder })).counts.changed).toBe(0);
});
