/** `--watch` on every command, and the options of lists on commands that show one thing. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { ErrorCode } from "../../../../src/core/kernel/errors/catalog.ts";
import { ClientRefused } from "../../../../src/programs/admin-api/client.ts";
import { commandsOf } from "../../../support/command-tree.ts";
import {
  boltReport,
  east,
  envoyReport,
  runReport,
  genesis,
  inviteReport,
  json,
  run,
  runAt,
  standingBy,
  statusAnswer,
  statusReport,
  west,
  envoyCounts,
  type Answers,
} from "../../../support/cli-world.ts";
import type { MoveReport } from "../../../../src/core/protocol/moves.ts";
import type { VersionReport } from "../../../../src/core/protocol/policy.ts";
import type { LicenseReport } from "../../../../src/core/protocol/license.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const route = {
  hostname: "a.b",
  owner: null,
  ownerName: null,
  pattern: null,
  pin: null,
  because: "Nobody has it.",
  others: [],
  nearest: [],
  wouldChange: [],
};

const drainReport: MoveReport = { bolt: west, state: "draining", left: 1, underway: 0, plan: [], stragglers: [] };

const licenseReport: LicenseReport = {
  mode: "local",
  id: null,
  nodes: 100,
  expiresMs: null,
  counted: 0,
  expected: 0,
  bolts: [],
  stage: "within",
  why: "0 of 100 nodes are counted.",
  blockedAtMs: null,
  nowMs: 0,
  clockMs: 0,
};

const version: VersionReport = {
  row: null,
  author: null,
  authorName: null,
  version: 3,
  tree: "ab".repeat(32),
  comment: "",
  wallMs: 0,
  isLive: true,
  isHeld: true,
  refusedFor: null,
};

const tables = [{ table: "runs", records: 1, isEqual: true }];
const answers: Answers = (...asked) =>
  asked[0] === "peer-check" ? { answer: "peer-checked", position: 1, tables, next: null } : otherAnswers(...asked);

const otherAnswers: Answers = (verb) => {
  switch (verb) {
    case "events":
    case "audit-log":
      return { answer: "journal", entries: [], next: null, follow: "f", complete: true, bolts: [], withoutJournal: [] };
    case "audit-verify":
      return json({ type: "journal-verified", intact: true, complete: true, journals: [] });
    case "views":
      return json({ type: "all-views", views: [], names: {}, complete: true });
    case "verify":
      return json({ type: "verify", equal: true, complete: true, digests: [], firstDifference: null });
    case "bolt-show":
      return json({ type: "bolt", status: statusReport(), bolt: west });
    case "identity":
      return json({ type: "identity", key: east, name: "east-1", patterns: [], tlsPin: "ab" });
    case "invite-list":
    case "invite-show":
      return json({ type: "invites", invites: [inviteReport()] });
    case "route-explain":
      return json({ type: "route", route });
    case "drain-status":
      return json({ type: "drain", report: drainReport });
    case "envoys":
      return json({ type: "envoys", envoys: [], next: null, complete: true, vector: "", bolts: [] });
    case "envoy-counts":
      return json({ type: "envoy-counts", ...envoyCounts, complete: true, vector: "", bolts: [] });
    case "envoy-show":
      return json({
        type: "envoy",
        envoy: envoyReport(1),
        token: null,
        seenMs: null,
        complete: true,
        vector: "",
        bolts: [],
      });
    case "recovery-show":
      return { answer: "recovery", genesis: "9e", key: west, cut: [], oldest: null, former: [] };
    case "token-envoys":
      return json({ type: "token-envoys", envoys: [], next: null, missing: [] });
    case "where":
      return json({ type: "where", where: { found: null, missing: [] } });
    case "rebalance-status":
      return json({ type: "rebalance", bolts: [], complete: true });
    case "pins":
      return json({ type: "pins", pins: [] });
    case "licence":
      return json({ type: "licence", licence: licenseReport });
    case "runs":
      return json({ type: "runs", runs: [], next: null, complete: true, bolts: [] });
    case "run-failures":
      return json({ type: "run-failures", failures: [], failing: 0, more: false, complete: true, bolts: [] });
    case "run-show":
      return json({ type: "run", run: runReport(1), complete: true, bolts: [] });
    case "token-list":
      return json({ type: "token-list", tokens: [], more: false, missing: [] });
    case "expected":
      return json({ type: "expected", envoys: [], more: false, missing: [] });
    case "evidence":
      return json({ type: "evidence", evidence: [] });
    case "whoami":
      return { answer: "whoami", name: "a", role: "owner", address: "", credential: "", expiresMs: 0, signInAgeMs: 0 };
    case "auth-token-list":
      return { answer: "auth-tokens", tokens: [] };
    case "web-sessions":
      return { answer: "web-sessions", sessions: [] };
    default:
      return ofPolicy(verb);
  }
};

function ofPolicy(verb: string): ReturnType<Answers> {
  switch (verb) {
    case "config-status":
      return json({ type: "policy-status", live: null, bolts: [], complete: true });
    case "authors":
      return json({ type: "authors", isOn: false, signing: null });
    case "config-history":
      return json({ type: "policy-history", versions: [], older: 0 });
    case "config-diff":
      return json({ type: "policy-changes", version, before: null, changes: [], more: 0 });
    default:
      return statusAnswer(standingBy);
  }
}

/** What only looks, by command. */
const looks: Readonly<Record<string, readonly string[]>> = {
  "spanner status": ["spanner status", "spanner status --all-views", "spanner status --verify -o json"],
  "spanner identity": ["spanner identity"],
  "spanner bolt list": ["spanner bolt list"],
  "spanner bolt show": ["spanner bolt show west-1"],
  "spanner invite list": ["spanner invite list -o yaml"],
  "spanner invite show": ["spanner invite show 9e"],
  "spanner route explain": ["spanner route explain a.b"],
  "spanner rebalance-status": ["spanner rebalance-status"],
  "spanner route pins": ["spanner route pins -o json"],
  "spanner evidence": ["spanner evidence west-1"],
  "spanner bolt envoys": ["spanner bolt envoys west-1"],
  "spanner bolt runs": ["spanner bolt runs west-1"],
  "peer status": ["peer status"],
  "runs list": ["runs list --status failed"],
  "runs failures": ["runs failures"],
  "runs show": ["runs show web-1 4"],
  "envoys list": ["envoys list --all"],
  "envoys count": ["envoys count web-* --status failed"],
  "envoys show": ["envoys show web-1"],
  "envoys expected": ["envoys expected"],
  "spanner recovery show": ["spanner recovery show"],
  "envoys token uses": ["envoys token uses 4f2a61c0de"],
  "envoys token list": ["envoys token list"],
  "spanner bolt drain-status": ["spanner bolt drain-status west-1"],
  "config validate": ["config validate", "config validate bad.yaml"],
  "config status": ["config status"],
  "config history": ["config history"],
  "authors list": ["authors list"],
  "config diff": ["config diff 3"],
  "license status": ["license status"],
  "license explain": ["license explain"],
  "auth whoami": ["auth whoami"],
  "auth token list": ["auth token list"],
  logins: ["logins"],
  events: ["events"],
  "peer check": ["peer check"],
  "audit log": ["audit log"],
  "audit verify": ["audit verify"],
  doctor: ["doctor"],
  "web sessions": ["web sessions"],
};

/** What does something, or writes for a program. */
const deeds: Readonly<Record<string, string>> = {
  "envoys token create": "envoys token create '*.east.example.com'",
  "auth token create": "auth token create alice --role viewer",
  "auth token revoke": "auth token revoke alice --yes",
  "auth token rotate": "auth token rotate alice --yes",
  "peer reseed": "peer reseed",
  "audit export": "audit export",
  logout: "logout",
  "backup create": "backup create x",
  "backup verify": "backup verify x",
  "backup restore": "backup restore x",
  "envoys token revoke": "envoys token revoke 4f2a --yes",
  "envoys remove": "envoys remove web-1 --yes",
  "envoys upgrade": "envoys upgrade --pattern web* --yes",
  "envoys admit": "envoys admit web-1 --yes",
  "spanner recovery replace": "spanner recovery replace --lost --recovery-out k --yes",
  "envoys replace": "envoys replace web-1 --yes",
  "license update": "license update",
  "peer invite": "peer invite",
  "peer join": "peer join --code x",
  "peer switchover": "peer switchover",
  "peer return": "peer return",
  "peer remove": "peer remove west-1",
  "server promote": "server promote",
  "spanner init": "spanner init",
  "spanner leave": "spanner leave --yes",
  "spanner consent": `spanner consent --genesis ${genesis} --leaver ${east}`,
  "spanner bolt invite": "spanner bolt invite",
  "spanner bolt join": "spanner bolt join --code x",
  "spanner bolt remove": "spanner bolt remove west-1 --yes",
  "spanner bolt repoint": "spanner bolt repoint west-1 --address w:1530",
  "spanner bolt return": "spanner bolt return west-1",
  "spanner pin": "spanner pin web1 --to west-1",
  "spanner unpin": "spanner unpin web1",
  "spanner bolt reassign": "spanner bolt reassign web1 --from east-1 --to west-1",
  "spanner bolt drain-pause": "spanner bolt drain-pause west-1",
  "spanner bolt drain-resume": "spanner bolt drain-resume west-1",
  "spanner bolt drain-cancel": "spanner bolt drain-cancel west-1",
  "spanner bolt activate": "spanner bolt activate west-1",
  "spanner bolt push": "spanner bolt push west-1",
  "envoys push": "envoys push web-1",
  "force-push": "force-push --pattern web-*",
  "spanner invite revoke": "spanner invite revoke 9e --yes",
  "config publish": "config publish --yes",
  "config propose": "config propose",
  "config pull": "config pull",
  "authors init": "authors init",
  "authors add": "authors add bob bob.pub",
  "authors remove": "authors remove bob",
  "authors need": "authors need 2",
  "authors merge": "authors merge",
  "authors restore": "authors restore",
  "authors off": "authors off",
  "authors trust": "authors trust x",
  "authors reset": "authors reset --authors x",
  "config rollback": "config rollback 3 --yes",
  "license install": "license install good.lic",
  "license fingerprint": "license fingerprint",
  login: "login https://a.test --pin x --token-file t",
  "web link": "web",
  "web end": "web end --all",
  completion: "completion bash",
};

/** Begins something long and follows it itself, with --watch too (CL-15). */
const followed = ["spanner bolt drain", "spanner rebalance"];

/** A working folder with a good server.yaml and a bad one. */
function folderHere(): string {
  const folder = tempFolder();
  mkdirSync(join(folder, "data"));
  writeFileSync(join(folder, "server.yaml"), "server: {data_dir: data, hostname: east-1.example.com}\n");
  writeFileSync(join(folder, "bad.yaml"), "server: {data_dirr: x}\n");
  return folder;
}

test("CL-13 every command is one that looks or one that does not", () => {
  const leaves = commandsOf().flatMap(({ command, path }) => (command.commands.length === 0 ? [path] : []));
  expect(leaves.sort()).toEqual([...Object.keys(looks), ...Object.keys(deeds), ...followed].sort());
});

test("CL-13 what only looks is looked at again until interrupted, and shown once while nothing changes", async () => {
  const workingFolder = folderHere();
  for (const line of Object.values(looks).flat()) {
    let pauses = 0;
    const pause = async (): Promise<boolean> => ++pauses < 3;
    const runIt = /^(config validate|license status)/u.test(line) ? run : runAt;
    const watched = await runIt(`${line} --watch`, answers, { workingFolder, pause });
    expect([line, watched.code, pauses]).toEqual([line, 0, 3]);
    // Nobody sees remarks while watching, so what they need is not asked for.
    const once = await runIt(`${line} --quiet`, answers, { workingFolder });
    expect(watched.asked).toHaveLength(3 * once.asked.length);
    if (!line.includes("bad.yaml")) expect(watched.out).toBe(once.out);
  }
});

test("CL-13 on every other command --watch is refused before anything is asked", async () => {
  for (const line of [...Object.values(deeds), "spanner identity --new --yes"]) {
    const { code, asked, err, out } = await runAt(`${line} --watch`, answers, { workingFolder: folderHere() });
    expect([line, code, asked, out]).toEqual([line, 2, [], ""]);
    expect(err).toMatch(/^BAD_USAGE: --watch is for commands that only read\. .*Next: vigocli .*--help$/mu);
  }
});

test("CL-13 a server that goes away and comes back is told once each, and its answer is shown again", async () => {
  let round = 0;
  const away: Answers = () => {
    if (round === 1 || round === 2) throw new ClientRefused({ code: "UNREACHABLE", message: "It is down." });
    return statusAnswer({ bolts: [boltReport({ ageMs: round })] });
  };
  const { code, out, err } = await runAt("spanner bolt list --watch -o name", away, {
    pause: async () => ++round < 5,
  });
  expect([code, out, err]).toEqual([0, "west-1\n\nwest-1\n", "UNREACHABLE: It is down.\n"]);
});

test("CL-13 on a terminal the remark is part of what is redrawn", async () => {
  const silent = { bolt: west, name: "west-1", view: null, missing: "unreachable" };
  const views: Answers = () => json({ type: "all-views", views: [silent], names: {}, complete: false });
  const host = { outIsTerminal: true, pause: async () => false };
  const { code, out, err } = await runAt("spanner status --all-views --watch --color never", views, host);
  expect([code, err]).toEqual([0, ""]);
  expect(out).toContain("ANSWERS_MISSING");
});

test("CL-13 what no later look can mend ends the watch with its own exit code", async () => {
  const refused = (code: ErrorCode): Answers => {
    return () => json({ type: "refused", refusal: { code, message: "No." }, row: null });
  };
  const forever = { pause: async () => true };
  expect((await runAt("spanner bolt show x --watch", refused("BOLT_UNKNOWN"), forever)).code).toBe(2);
  expect((await runAt("spanner status --watch", refused("UNAUTHORISED"), forever)).code).toBe(4);
  expect((await runAt("spanner status --watch --filter x", answers, forever)).code).toBe(2);
  const fooled: Answers = () => Promise.reject(new ClientRefused({ code: "PIN_MISMATCH", message: "No." }));
  expect((await runAt("spanner status --watch", fooled, forever)).code).toBe(4);
});

test("CL-14 sorting or filtering one thing is refused before anything is asked", async () => {
  const single = ["spanner bolt show west-1", "spanner identity", "spanner route explain a.b", ...Object.values(deeds)];
  for (const line of single) {
    for (const option of ["--sort-by name", "--filter name=x"]) {
      const { code, asked, err, out } = await runAt(`${line} ${option}`, answers);
      expect([line, code, asked, out]).toEqual([line, 2, [], ""]);
      expect(err).toContain("no rows to sort or filter");
    }
  }
});

test("CL-14 one thing without headers is its values, one a line", async () => {
  const { out } = await runAt("spanner identity --no-headers", answers);
  expect(out).toBe(`${east}\neast-1\n-\nab\n`);
});
