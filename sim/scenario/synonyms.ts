/**
 * Names that steps and faults have in other tools. `netsplit` is not close to `partition` by letters, so the search for
 * a typo does not find it.
 */
import type { Problem } from "../../src/adapters/yaml/problem.ts";
import { faultSchema } from "./fault-forms.ts";
import { stepSchema } from "./steps.ts";

const faults: Readonly<Record<string, string>> = {
  netsplit: "partition",
  split: "partition",
  "network-partition": "partition",
  "split-brain": "partition",
  disconnect: "isolate",
  "cut-off": "isolate",
  "packet-loss": "loss",
  drop: "loss",
  latency: "delay",
  lag: "delay",
  throttle: "slow",
  "slow-process": "slow",
  "cpu-starvation": "slow",
  kill: "crash",
  sigkill: "crash",
  die: "crash",
  reboot: "restart",
  "power-off": "power-cut",
  poweroff: "power-cut",
  sigterm: "stop",
  shutdown: "stop",
  hang: "pause",
  freeze: "pause",
  sigstop: "pause",
  "clock-skew": "clock-jump",
  enospc: "disk-full",
  bitrot: "disk-rot",
  "bit-rot": "disk-rot",
  "corrupt-file": "disk-rot",
  truncate: "disk-lose-tail",
  lazyfs: "disk-lose-tail",
  bitflip: "stream-corrupt",
  "cert-expired": "certificate-ends",
  "cert-expiry": "certificate-ends",
  "ip-reuse": "take-address",
  "stale-dns": "misdirect",
};
const steps: Readonly<Record<string, string>> = { init: "found", create: "found", add: "admit", evict: "remove" };
const ofLines: Readonly<Record<string, string>> = {
  rate: "bandwidth",
  speed: "bandwidth",
  throughput: "bandwidth",
  capacity: "bandwidth",
  buffer: "queue",
  links: "lines",
  segments: "between",
};

/** The problem with our name added, when its value is a synonym of one, or a fault given as a step or the reverse. */
export function withSynonym(problem: Problem): Problem {
  const { path, value, suggestion } = problem;
  const key = /^network\.(?:lines\[\d+\]\.)?(\w+)$/u.exec(path)?.[1];
  const ofLine =
    key === "latency" && path.includes("lines") ? "delay" : new Map(Object.entries(ofLines)).get(key ?? "");
  if (ofLine !== undefined) return { ...problem, suggestion: ofLine };
  const names = path.endsWith(".fault") ? faults : path.endsWith(".do") ? steps : {};
  const ours = Object.entries(names).find(([other]) => value?.toLowerCase().replaceAll("_", "-") === `"${other}"`)?.[1];
  const meant = ours === undefined ? underOtherKey(problem) : (suggestion ?? ours);
  return meant === undefined ? problem : { ...problem, suggestion: meant };
}

function underOtherKey({ path, value = "" }: Problem): string | undefined {
  if (!/\.(?:do|fault)$/u.test(path)) return undefined;
  const [key, schema] = path.endsWith(".do") ? ["fault", faultSchema] : ["do", stepSchema];
  const word = value.slice(1, -1);
  const issues = schema.safeParse({ [key]: word }).error?.issues ?? [];
  return issues.some((issue) => issue.path[0] === key) ? undefined : `${key}: ${word}`;
}
