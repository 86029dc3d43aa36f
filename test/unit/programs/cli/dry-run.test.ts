/** Every dry run, in every form: none may be taken for the deed. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import type { EnvoyId } from "../../../../src/core/kernel/id.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { outputFormats } from "../../../../src/adapters/terminal/output-formats.ts";
import { machineFingerprint } from "../../../../src/core/rooms/fleet/license/machine.ts";
import { lockDataDir } from "../../../../src/adapters/os/lockfile.ts";
import { authoritySecretText, authorityText } from "../../../../src/core/rooms/fleet/license/authority.ts";
import { gatherFingerprint } from "../../../../src/adapters/license/fingerprint.ts";
import { commandsOf } from "../../../support/command-tree.ts";
import {
  east,
  genesis,
  inviteReport,
  json,
  run,
  runAt,
  standingBy,
  statusAnswer,
  west,
  envoyReport,
  envoysAnswer,
  type Answers,
} from "../../../support/cli-world.ts";
import { verbs, type AnswerJson, type VerbName } from "../../../../src/programs/admin-api/verbs.ts";
import type { ServerParts } from "../../../../src/programs/admin-api/server-parts.ts";
import { authorityKey, signedFile } from "../../../support/licenses.ts";
import { haltedRollout } from "../../../support/sample-rollout.ts";
import { serverFolder } from "../../../support/server-folder.ts";
import { accessTokens } from "../../../support/web-options.ts";

const hostname = "web-1.east.example.com" as Hostname;

const answers: Answers = (verb, input) => {
  expect((input as { dryRun?: boolean }).dryRun ?? true).toBe(true);
  if (
    verb === "whoami" ||
    verb === "auth-token-create" ||
    verb === "auth-token-confirm" ||
    verb === "auth-token-revoke" ||
    verb === "auth-token-rotate"
  ) {
    const tokens = accessTokens("an-admin-token");
    if (verb !== "auth-token-create")
      tokens.create({ name: "alice", role: "viewer", by: "", ttlMs: null, dryRun: false });
    return verbs[verb].answer(verbs[verb].input.parse(input), { tokens } as ServerParts, tokens.local(null));
  }
  switch (verb) {
    case "init":
      return { answer: "founded", genesis: null, recoveryKey: null, recoverySeed: null, dryRun: true };
    case "identity":
      return json({ type: "identity", key: west, name: "west-1", patterns: [], tlsPin: "ab" });
    case "recovery-show":
      return json({ type: "recovery", genesis, key: west, cut: [], oldest: null, former: [] });
    case "recovery-replace":
      return json({ type: "recovery-replaced", key: west, row: null, dryRun: true });
    case "envoy-admit":
      return { answer: "envoy-admitted", envoy: "ab".repeat(32), hostname, dryRun: true };
    case "promote":
      return json({ type: "promoted", target: west, row: null, dryRun: true });
    case "database-accept-loss":
      return { answer: "loss-accepted", lostWrites: { foundMs: 1, commits: 2 }, damagedRecords: 0, dryRun: true };
    case "peer-reseed":
      return json({ type: "peer-reseeding", position: 7, replaces: 9, dryRun: true });
    case "views":
      return json({ type: "all-views", views: [], names: {}, complete: true });
    case "verify":
      return json({ type: "verify", equal: true, complete: true, digests: [], firstDifference: null });
    case "upgrades":
      return { answer: "upgrades", version: "2.0.0", upgrades: [] };
    case "envoys":
      return envoysAnswer([envoyReport(1)]);
    case "leave":
      return json({ type: "left", row: null, dryRun: true });
    case "remove":
      return json({
        type: "removed",
        target: west,
        row: null,
        by: east,
        cut: [genesis],
        notAsked: [],
        waiting: 0,
        dryRun: true,
      });
    case "repoint":
      return json({ type: "repointed", bolt: west, address: "w:1530", dryRun: true });
    case "invite":
      return { answer: "invited", invite: null, bundle: null, code: null, dryRun: true };
    case "token-create":
      return { answer: "voucher", voucher: null, doors: [], token: null, isTotal: true, dryRun: true };
    case "token-renew": {
      const terms = { pattern: "web1", count: 3, ttlMs: 7_200_000 };
      return { answer: "voucher", voucher: null, doors: [], token: null, isTotal: true, terms, dryRun: true };
    }
    case "join":
      return json({ type: "joined", bolt: west, sponsor: east, admit: null, dryRun: true });
    case "invite-revoke":
      return json({ type: "revoked", invite: inviteReport(), dryRun: true });
    case "web-sessions-end": {
      const session = { id: "4f2a91c0de", source: "127.0.0.1", browser: "test", ageMs: 1, idleMs: 1 };
      return { answer: "web-sessions-ended", sessions: [session], dryRun: true };
    }
    default:
      return ofEnvoys(verb);
  }
};

/** Answers to orders about envoys, and what they say without one. */
function ofEnvoys(verb: VerbName): AnswerJson {
  switch (verb) {
    case "drain":
    case "drain-status":
    case "drain-pause":
    case "drain-resume":
    case "drain-cancel":
    case "activate": {
      const plan = [{ to: east, reason: "pattern", envoys: 2 }] as const;
      const report = { bolt: west, state: "draining", left: 2, underway: 0, plan, stragglers: [] } as const;
      return json({ type: "drain", report });
    }
    case "envoys-push":
    case "bolt-push": {
      const counts = { delivered: 0, queued: 2, unreachable: 0 };
      return json({ type: "pushed", report: { counts, envoys: [], unknown: [] }, missing: [], dryRun: true });
    }
    case "rebalance": {
      const plan = [{ to: east, reason: "pin", envoys: 2 }] as const;
      const report = { bolt: west, state: "rebalancing", left: 2, underway: 0, plan, stragglers: [] } as const;
      return json({
        type: "rebalance",
        bolts: [{ bolt: west, name: "west-1", report, missing: null }],
        complete: true,
      });
    }
    case "return":
      return json({ type: "returned", bolt: west, row: null, takeovers: [genesis], dryRun: true });
    case "pin":
    case "unpin":
      return json({ type: "pinned", hostname, bolt: verb === "pin" ? west : null, row: null, dryRun: true });
    case "reassign": {
      const placement = { fence: 0, generation: 2, owner: west };
      return json({ type: "reassigned", envoy: west as string as EnvoyId, hostname, placement, dryRun: true });
    }
    case "token-revoke": {
      const token = { id: "cd".repeat(32), pattern: "web-*", count: 5, expiresMs: 2 };
      return json({
        type: "token-revoked",
        token: { ...token, issuer: west, issuerName: "west-1" },
        dryRun: true,
      });
    }
    case "envoy-remove":
    case "envoy-replace": {
      const kind = verb === "envoy-remove" ? "remove" : "replace";
      const was = {
        envoy: west as string as EnvoyId,
        hostname,
        bolt: west,
        name: "west-1",
        kind,
        missing: [],
      } as const;
      return json({ type: "taken-out", ...was, dryRun: true });
    }
    default:
      return ofPolicy(verb);
  }
}

function ofPolicy(verb: VerbName): AnswerJson {
  switch (verb) {
    case "authors":
    case "authors-reset":
      return json({ type: "authors", isOn: false, signing: null });
    case "config-pull": {
      const changes = { folder: "/stacks", written: ["envoys.vgo"], removed: [], keptIn: null, dryRun: true };
      return json({ type: "pulled", version: 4, tree: "ab".repeat(32), isLive: true, ...changes });
    }
    case "config-freeze":
    case "config-unfreeze":
    case "envoy-hold":
    case "envoy-release": {
      const pause = { id: "ab", kind: "hold", machines: hostname, by: "anna", reason: "why", untilMs: 1 } as const;
      return json({ type: "pause-ordered", pauses: [pause], left: [], missing: [], dryRun: true });
    }
    case "pauses":
      return json({ type: "pauses", pauses: [], more: 0 });
    case "rollout-halt":
    case "rollout-resume":
    case "rollout-skip":
      return json({ type: "rollout-ordered", rollout: haltedRollout, isNew: true, dryRun: true });
    case "rollout-abort":
    case "config-publish":
    case "config-rollback": {
      const change = { what: "changed", of: "crate", name: "motd" } as const;
      const told = { version: 4, row: null, tree: "ab".repeat(32), isNew: true, unseen: null, dryRun: true } as const;
      return json({ type: "published", ...told, changes: [change], more: 0 });
    }
    default:
      return statusAnswer(standingBy);
  }
}

/** Command lines by the command they run, and what each would do. */
const lines: Readonly<Record<string, readonly [line: string, would: string]>> = {
  "spanner init": ["spanner init", "found a spanner with this server as its first bolt"],
  "spanner recovery replace": ["spanner recovery replace --lost --recovery-out k", "replace the recovery key by .* k"],
  "envoys admit": ["envoys admit web-1", "admit web-1.east.example.com, which .*"],
  "spanner leave": ["spanner leave", "make this server leave the spanner for good"],
  "spanner bolt invite": ["spanner bolt invite --ttl 2h", "mint an invite for whoever carries it, good for 2h"],
  "spanner bolt join": ["spanner bolt join --code x", "make this server join the spanner"],
  "spanner bolt remove": ["spanner bolt remove west-1", "remove west-1 from the spanner for good"],
  "spanner bolt repoint": ["spanner bolt repoint west-1 --address w:1530", "reach west-1 at w:1530 from this bolt"],
  "spanner invite revoke": ["spanner invite revoke 9e", "withdraw the invite 9e9e9e9e9e for good"],
  "spanner rebalance": [
    "spanner rebalance --rate 5",
    "move 2 misplaced envoys to where they belong, each bolt 5 a second",
  ],
  "spanner bolt return": ["spanner bolt return west-1", "lift the fence of west-1"],
  "peer invite": ["peer invite --ttl 2h", "mint an invite for whoever carries it, good for 2h"],
  "peer join": ["peer join --code x", "make east-1 join the server that invited it"],
  "peer switchover": ["peer switchover", "hand 2 machines from west-1 to east-1"],
  "peer return": ["peer return", "let west-1 take machines again, .*"],
  "peer reseed": ["peer reseed", "send the standby a new copy, and keep the old one .*"],
  "database accept-loss": ["database accept-loss", "continue without the lost data, .*"],
  "peer remove": ["peer remove west-1", "remove west-1 for good"],
  "server promote": ["server promote", "take over from west-1"],
  "spanner pin": ["spanner pin web-1.east.example.com --to west-1", "pin web-1.east.example.com to west-1"],
  "spanner unpin": ["spanner unpin web-1.east.example.com", "let patterns decide where web-1.east.example.com belongs"],
  "spanner bolt reassign": [
    "spanner bolt reassign web-1 --from east-1 --to west-1",
    "hand web-1.east.example.com over to west-1",
  ],
  "spanner bolt drain": ["spanner bolt drain west-1 --rate 5/s", "hand the 2 envoys of west-1 over, 5 a second"],
  "spanner bolt drain-pause": ["spanner bolt drain-pause west-1", "pause the drain of west-1"],
  "spanner bolt drain-resume": ["spanner bolt drain-resume west-1", "go on with the drain of west-1"],
  "spanner bolt drain-cancel": [
    "spanner bolt drain-cancel west-1",
    "stop the drain of west-1, which then takes envoys again",
  ],
  "spanner bolt activate": ["spanner bolt activate west-1", "let west-1 take envoys again, and move its envoys back"],
  "envoys token create": [
    "envoys token create web1.east.example.com --ttl 2h",
    "make a token for web1.east.example.com: 1 machine in total, valid for 2h",
  ],
  "envoys token renew": [
    "envoys token renew cd --ttl 2h",
    "renew the token cd for web1: 3 machines in total, valid for 2 h",
  ],
  "envoys token revoke": ["envoys token revoke cd", "withdraw the token cdcdcdcdcd for web-\\*"],
  "envoys remove": ["envoys remove web-1", "take web-1.east.example.com out of the fleet"],
  "envoys replace": ["envoys replace web-1", "let the next key in as web-1.east.example.com"],
  "envoys push": ["envoys push --pattern web-*", "apply policy on 2 envoys"],
  "envoys upgrade": ["envoys upgrade --pattern web-*", "upgrade 1 agent to 2.0.0"],
  "force-push": ["force-push web-1 web-2", "apply policy on 2 envoys"],
  "spanner bolt push": ["spanner bolt push west-1", "apply policy on 2 envoys"],
  "auth token create": ["auth token create alice --role viewer", "make the token alice"],
  "auth token confirm": ["auth token confirm alice", "confirm the token alice"],
  "auth token revoke": ["auth token revoke alice", "revoke the token alice"],
  "auth token rotate": ["auth token rotate alice", "give the token alice a new text"],
  logout: ["logout", "log out of https://bolt.test:8443"],
  login: [
    `login https://far.test:1 --pin ${"ab".repeat(32)} --token-file token`,
    "save the login for https://far.test:1 in .*logins/far.test:1.json",
  ],
  "spanner identity": [
    "spanner identity --new --lost",
    "give this server a new key, and keep the old one with its member list in .*",
  ],
  "config reload": ["config reload", `have process ${process.pid} read its files again`],
  "license update": ["license update", `have process ${process.pid} read its files again`],
  "config publish": ["config publish", "publish version 4"],
  "config pull": ["config pull", "fill /stacks from version 4"],
  "authors trust": [`authors trust ${genesis}:1`, "accept from this server only what these authors have signed"],
  "authors reset": [`authors reset --authors ${genesis}:1`, "make this bolt follow the authors of this pin"],
  "config rollback": ["config rollback 3", "publish version 4"],
  "rollout halt": ["rollout halt", "halt the rollout of version 12"],
  "rollout resume": ["rollout resume", "resume the rollout of version 12"],
  "rollout skip": ["rollout skip west-1", "let the rollout of version 12 go on without west-1"],
  "rollout abort": ["rollout abort", "publish version 4"],
  "config freeze": ["config freeze --reason why --pattern web-1", "freeze web-1.east.example.com"],
  "config unfreeze": ["config unfreeze", "end 1 freeze"],
  "envoys hold": [`envoys hold ${hostname} --reason why`, `hold ${hostname}`],
  "envoys release": [`envoys release ${hostname}`, "end 1 hold"],
  "spanner prepare": [
    "spanner prepare --spanner-id prod --authority-key authority.key",
    'prepare this server for the spanner "prod", under the bolt name "east-1"',
  ],
  "license install": ["license install good.lic", "install license lic-1"],
  "web end": ["web end --all", "sign 1 browser out"],
};

/** What was done, in the words that tell it. */
const indicative = /\b(is removed|removed|joins|leaves|founded|is withdrawn|is installed|reaches|revoked|is minted)\b/u;

test("CL-3 every command that has a dry run is here", () => {
  const paths = commandsOf().flatMap(({ command, path }) =>
    command.options.some(({ long }) => long === "--dry-run") ? [path] : [],
  );
  // These need keys, and have the output of config publish: test/machines/authors.test.ts.
  const signing = ["init", "add", "remove", "need", "merge", "off", "restore"].map((name) => `authors ${name}`);
  // That of a restore needs a backup: test/machines/backup.test.ts.
  expect(paths.sort()).toEqual([...Object.keys(lines), "backup restore", "config propose", ...signing].sort());
});

test.each(outputFormats)("a dry run as %s says what it would do, and nothing as done", async (format) => {
  const { folder } = await serverFolder();
  mkdirSync(join(folder, "data/license"));
  writeFileSync(join(folder, "data/license/authority.pub"), authorityText(authorityKey.publicKey));
  writeFileSync(join(folder, "authority.key"), authoritySecretText(authorityKey.seed), { mode: 0o600 });
  const machine = machineFingerprint(gatherFingerprint({ caPem: readFileSync(join(folder, "data/tls/ca"), "utf8") }));
  writeFileSync(join(folder, "good.lic"), signedFile({ machine }));
  const yaml = "server: {data_dir: data, hostname: east-1.example.com}\nspanner: {mode: spanner, spanner_id: prod}\n";
  writeFileSync(join(folder, "server.yaml"), yaml);
  for (const [line, would] of Object.values(lines)) {
    const go = /identity|prepare|^license|^login|reload/u.test(line) ? run : runAt;
    writeFileSync(join(folder, "token"), "t0ken");
    const lock = line === "license update" || line === "config reload" ? lockDataDir(join(folder, "data")) : null;
    const { code, out, err } = await go(`${line} --dry-run -o ${format}`, answers, { workingFolder: folder });
    lock?.release();
    expect({ line, code }).toEqual({ line, code: 0 });
    expect(err).toMatch(new RegExp(`^Dry run, nothing was changed: would ${would}\\.$`, "mu"));
    if (format === "json" || format === "jsonl" || format === "yaml") {
      const value: unknown = format === "yaml" ? parse(out) : JSON.parse(out);
      expect(value).toMatchObject({
        dryRun: true,
        would: expect.stringMatching(new RegExp(`^${would}$`, "u")) as string,
      });
    } else {
      expect(`${line}: ${out}${err}`).not.toMatch(indicative);
      const isTable = format === "table" || format === "wide";
      if (isTable && !line.includes(" --ttl ")) expect(out).toMatch(new RegExp(`^dry run: +would ${would}$`, "mu"));
    }
  }
});

test("what is meant is told as done, and would is null", async () => {
  const done: Answers = () => json({ type: "left", row: genesis, dryRun: false });
  const { out, err } = await runAt("spanner leave --yes -o json", done);
  expect(JSON.parse(out)).toEqual({ row: genesis, warnings: [], dryRun: false, would: null });
  expect(err).toMatch(/^This server leaves the spanner\.\nAnyone who has this server's key/u);
});
