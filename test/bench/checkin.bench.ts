/** Measures what a check-in with nothing to do costs a bolt: its own step, without network, encoding and disk. */
import { repeated, type Report } from "../../sim/bench/figure.ts";
import type { Input } from "../../src/core/bolt/machine.ts";
import { ofMs } from "../../src/core/kernel/time.ts";
import { checkIn, checkInOf, withoutStatements } from "../support/harness-agents.ts";
import { Harness } from "../support/harness.ts";
import { envoyOf } from "../support/toy-signatures.ts";

export function bench(report: Report, { envoys, rounds }: { envoys: number; rounds: number }): void {
  const world = new Harness("north");
  const bolt = world.bolt("north");
  const names = repeated(envoys, (at) => `web${at}`);
  for (const name of names) checkIn(bolt, name);
  // The agents have the newest fallback list, so that none is sent.
  const said = { ...withoutStatements, fallback: Number.MAX_SAFE_INTEGER };
  const inputs = names.map((name, at): Input => {
    const from = { type: "envoy", envoy: envoyOf(name) } as const;
    return { type: "request", call: at, from, request: { agent: checkInOf(bolt, name, said) }, timeout: ofMs(10_000) };
  });

  for (const round of ["warm", "first", "second"]) {
    let tookUs = 0;
    for (let times = 0; times < rounds; times++) {
      world.run(300_000);
      const begin = process.cpuUsage();
      for (const input of inputs) bolt.machine.step(input, world.now);
      const { user, system } = process.cpuUsage(begin);
      tookUs += user + system;
    }
    report(`checkin_step_${round}_cpu_us`, tookUs / (rounds * envoys), "us");
  }
}
