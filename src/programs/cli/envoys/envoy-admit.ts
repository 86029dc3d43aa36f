/** `envoys admit` lets in a machine that waits for an operator, because only a since removed bolt has placed it. */
import type { Command } from "commander";
import { envoyNames } from "./envoy-names.ts";
import { attachMutation, showOutcome, withExample, type Mutation } from "../actions.ts";
import type { CliHost } from "../host.ts";

export interface Outputs {
  readonly "envoys admit": Mutation<"envoy-admit", "envoy" | "hostname">;
}

export function addEnvoyAdmit(group: Command, host: CliHost): void {
  const command = group
    .command("admit")
    .description("Let a machine of a removed bolt in that envoys expected shows as unconfirmed.")
    .argument("<envoy>", envoyNames);
  withExample(
    command,
    "vigocli envoys admit web-1.east.example.com --dry-run",
    "vigocli envoys admit 3f9a61c0de --yes",
  );
  attachMutation(command, host, async (session, { dryRun }, [text = ""]) => {
    const { envoy, hostname } = await session.ask("envoy-admit", { envoy: text, dryRun: true });
    await session.confirm(`Admit ${hostname}? First check that vigo status on it shows the key ${envoy}.`, dryRun);
    if (!dryRun) await session.ask("envoy-admit", { envoy, hostname });
    showOutcome(session, {
      would: `admit ${hostname}, which then gets the policy of that name`,
      done: `${hostname} is admitted; a bolt will take it over at its next check-in.`,
      facts: [
        ["hostname", hostname],
        ["key", envoy],
      ],
      json: { envoy, hostname },
      name: hostname,
    });
  });
}
