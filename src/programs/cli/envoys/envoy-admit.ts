/** `envoys admit` lets in a machine that waits for an operator, because only a since removed bolt has placed it. */
import type { Command } from "commander";
import { envoyNames } from "./envoy-names.ts";
import { asMutation, attach, showOutcome, withExample, type MutationOptions } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { answerOf } from "../session.ts";

export function addEnvoyAdmit(group: Command, host: CliHost): void {
  const command = asMutation(
    group
      .command("admit")
      .description("Let a machine of a removed bolt in that envoys expected shows as unconfirmed.")
      .argument("<envoy>", envoyNames),
  );
  withExample(
    command,
    "vigocli envoys admit web-1.east.example.com --dry-run",
    "vigocli envoys admit 3f9a61c0de --yes",
  );
  attach<MutationOptions>(command, host, async (session, { dryRun }, [text = ""]) => {
    const { envoy, hostname } = answerOf(
      await session.ask("envoy-admit", { envoy: text, dryRun: true }),
      "envoy-admitted",
    );
    await session.confirm(`Admit ${hostname}? vigo status on that machine has to show the key ${envoy}.`, dryRun);
    if (!dryRun) answerOf(await session.ask("envoy-admit", { envoy, hostname }), "envoy-admitted");
    showOutcome(session, {
      isDryRun: dryRun,
      would: `admit ${hostname}, which then gets the policy of that name`,
      done: `${hostname} is admitted; a bolt takes it over when its agent asks again.`,
      facts: [
        ["hostname", hostname],
        ["key", envoy],
      ],
      json: { envoy, hostname },
      name: hostname,
    });
  });
}
