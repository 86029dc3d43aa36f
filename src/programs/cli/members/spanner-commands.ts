/** The group `spanner`, which gathers the commands about members and placement. */
import type { Command } from "commander";
import type { CliHost } from "../host.ts";
import { addPinCommands, addRouteCommands } from "../placement/placement-commands.ts";
import { addRebalance } from "../placement/rebalance-command.ts";
import { addBoltCommands } from "./bolt-commands.ts";
import { addEvidence } from "./evidence.ts";
import { addInviteCommands } from "./invite-commands.ts";
import { addMemberCommands } from "./member-commands.ts";
import { addStatus } from "./status.ts";

const example = `
Example, from two servers to a spanner:
  vigocli spanner prepare --help                          on both; then restart
  vigocli spanner init                                    on the first server
  vigocli spanner bolt invite --ttl 24h --out invite.txt  on the first server
  vigocli spanner bolt join --code-file invite.txt        on the second server
  vigocli spanner status                                  on either`;

export function addSpannerCommands(root: Command, host: CliHost): void {
  const spanner = root
    .command("spanner")
    .description("The spanner this server belongs to: found it, show its state, change its members.")
    .addHelpText("after", example);
  addStatus(spanner, host);
  addMemberCommands(spanner, host);
  addBoltCommands(spanner, host);
  addInviteCommands(spanner, host);
  addRouteCommands(spanner, host);
  addPinCommands(spanner, host);
  addRebalance(spanner, host);
  addEvidence(spanner, host);
}
