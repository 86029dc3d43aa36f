/** What the last release took and answered goes on working: its commands, answers and paths. No release is built. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { lastReleaseCommit } from "../../src/core/kernel/oldest-peer.ts";
import { lost } from "./keeps.ts";
import { fileOf } from "./releases.ts";
import { playStory, type Answer } from "./spanner.ts";
import { story } from "./story.mjs";
import { commandsOf } from "../support/command-tree.ts";
import { programs, runProgram } from "../support/run-program.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

const read = (name: string): string => readFileSync(fileOf(lastReleaseCommit, name), "utf8");

/** What the last release had and today's programs lack on purpose. The changelog has each with its upgrade step. */
const dropped = {
  commands: ["vigocli spanner bolt remove --sign-here"],
  metrics: [] as readonly string[],
};

test("RL-1 every command and option of the last release is still taken", async () => {
  const lines = read("commands.txt").trimEnd().split("\n");
  const taken = new Set<string>();
  for (const { command, path } of commandsOf()) {
    const names = [command.name(), ...command.aliases()].map((name) =>
      [...path.split(" ").slice(0, -1), name].join(" "),
    );
    for (const name of names.map((one) => `vigocli ${one}`.trim())) {
      taken.add(path === "" ? "vigocli" : name);
      for (const { long } of command.options) taken.add(`${path === "" ? "vigocli" : name} ${long}`);
    }
  }
  for (const program of ["vigo", "vigosrv", "vigosim", "vigolicense"] as const) {
    const commands = new Set(lines.filter((line) => line.startsWith(`${program} `) || line === program));
    const paths = [...commands].filter((line) => !line.includes(" --"));
    for (const path of paths) {
      const { out } = await runProgram(program, [...path.split(" ").slice(1), "--help"]);
      // The trial has a help of its own.
      if (out.includes(path === "vigosrv trial" ? `${path} --once` : `Usage: ${path}`)) taken.add(path);
      for (const [, option] of out.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gmu)) taken.add(`${path} ${option}`);
    }
  }
  expect(lines.filter((line) => !taken.has(line))).toEqual(dropped.commands);
});

test("RL-2 RL-3 what 0.1-alpha stored opens whole, and every answer keeps what the last release gave", () => {
  expect(changesIn(playStory(programs))).toEqual([]);
});

function changesIn(now: readonly Answer[]): string[] {
  const then = JSON.parse(read("answers.json")) as readonly Answer[];
  expect(then).toHaveLength(story.length);
  return story.flatMap((step, at) => {
    const before = then[at] as Answer;
    const after = now[at] as Answer;
    const places = step.path?.endsWith("/openapi.json")
      ? lostRequests(before.json as Api, after.json as Api)
      : [...lost({ ...before, series: null }, { ...after, series: null }), ...lostSeries(before, after)];
    return places.map((place) => `${step.words?.join(" ") ?? `${step.method} ${step.path}`}: ${place}`);
  });
}

/** Which kinds of garbage a process has collected so far is no promise, nor is the version of a build. */
const garbage = /_gc_duration_seconds.*kind=|^vigo_build_info/u;

function lostSeries({ series = [] }: Answer, now: Answer): string[] {
  const isDropped = (one: string): boolean => dropped.metrics.includes(one.replace(/\{.*/u, ""));
  const promised = series.filter((one) => !garbage.test(one) && !isDropped(one)).map(onThisNode);
  return promised.filter((one) => now.series?.includes(one) !== true).map((one) => `${one} is missing`);
}

/** One series tells the version of Node, which need not be the one that the answers were recorded with. */
function onThisNode(series: string): string {
  const [major, minor, patch] = process.versions.node.split(".");
  const labels = `version="${process.version}",major="${major}",minor="${minor}",patch="${patch}"`;
  return series.replace(/(?<=^vigo_nodejs_version_info\{)[^}]*/u, labels);
}

interface Api {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
}

interface Operation {
  readonly parameters?: readonly { readonly name: string; readonly required?: boolean }[];
  readonly requestBody?: { readonly content: Readonly<Record<string, { readonly schema?: Fields }>> };
  readonly responses: Readonly<Record<string, unknown>>;
}

interface Fields {
  readonly properties?: Readonly<Record<string, unknown>>;
  readonly required?: readonly string[];
}

/** Routes, parameters and fields that a program may send and no longer can, or now has to. */
function lostRequests(then: Api, now: Api): string[] {
  return Object.entries(then.paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, before]) => {
      const after = now.paths[path]?.[method];
      if (after === undefined) return [`${method} ${path} is missing`];
      const was = wordsOf(before);
      const is = wordsOf(after);
      const missing = was.known.filter((word) => !is.known.includes(word));
      const demanded = is.required.filter((word) => !was.required.includes(word));
      return [
        ...missing.map((word) => `${method} ${path} no longer takes ${word}`),
        ...demanded.map((word) => `${method} ${path} now wants ${word}`),
      ];
    }),
  );
}

function wordsOf({ parameters = [], requestBody }: Operation): { known: string[]; required: string[] } {
  const schemas = Object.values(requestBody?.content ?? {}).map(({ schema = {} }) => schema);
  const required = parameters.filter((one) => one.required === true).map(({ name }) => name);
  return {
    known: [
      ...parameters.map(({ name }) => name),
      ...schemas.flatMap(({ properties = {} }) => Object.keys(properties)),
    ],
    required: [...required, ...schemas.flatMap((schema) => schema.required ?? [])],
  };
}

test("RL-5 a server and its commands start through links to where a release had the programs", async () => {
  const top = join(import.meta.dirname, "..", "..");
  const links = mkdtempSync(join(tmpdir(), "vigo-links-"));
  onTestFinished(() => rmSync(links, { recursive: true, force: true }));
  for (const name of Object.keys(programs)) symlinkSync(join(top, `.ci/bin/${name}.mjs`), join(links, name));
  const fleet = await TrialFleet.prepare({ names: ["east"], checkin: "1s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  east.start([], join(links, "vigosrv"));
  await east.ready();
  const status = execFileSync(join(links, "vigocli"), ["--config", east.configFile, "spanner", "status", "-o", "json"]);
  expect(JSON.parse(String(status))).toMatchObject({ phase: "unadmitted" });
  for (const name of ["vigo", "vigosim", "vigolicense"]) {
    expect(String(execFileSync(join(links, name), ["--help"]))).toContain(`Usage: ${name}`);
  }
});
