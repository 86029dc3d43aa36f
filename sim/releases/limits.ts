/** What holds only once all are upgraded, each with the sentence of the manual that says so. */
import { earlierExcuse, type Case, type EarlierExcuse } from "./earlier-excuse.ts";

const limit = (name: string, says: string, ...cases: Case[]): EarlierExcuse =>
  earlierExcuse("operating/upgrading.md", `until all are upgraded: ${name}`, says, ...cases);

const laterLevel = /^a later level/u;

export const limits: readonly EarlierExcuse[] = [
  limit(
    "a bolt that has left dials on",
    "A bolt that has left goes on dialling the others if it runs 0.2.0 or an earlier release.",
    { finds: /^I23 has left/u, of: "its bolt, still" },
  ),
  limit(
    "checks see less",
    "The `convergence` check warns about failing machines, and other checks detect more problems than before.",
    {
      finds: /^P10 .*, and the check .* is (?:ok|warning)$/u,
      of: "its bolt, still",
    },
  ),
  limit(
    "a rollback is not pushed",
    "An ab8d57b0 bolt does not push a rollback to its machines. An ab8d57b0 agent finishes its current run even if that version has been withdrawn.",
    { finds: /^P2 a rollback to \S+ is not pushed as ordered/u, of: "its bolt, still" },
    { finds: /^P2 does not tell machines that version \d+ is withdrawn/u, of: "its bolt, still" },
    { finds: /^P2 \S+ carries on with a withdrawn version/u, of: "its agent" },
  ),
  limit(
    "agents are unknown in copies",
    "An ab8d57b0 bolt does not send or forward its agents' versions and last check-in times, so copies of its machine list show these values as `?`.",
    { finds: /^P4 (?:knows nothing of the agent of|does not say since when it misses)/u, of: "some bolt" },
  ),
  limit("facts are not shown", "The old bolt shows no machine facts, even for machines that upgraded bolts serve.", {
    finds: /^P4 shows no facts of/u,
    of: "its bolt, still",
  }),
  limit(
    "no warning of a missing line",
    "When you publish a policy or rename a machine, the old bolt does not warn you if no policy line matches a machine.",
    { finds: /^P4 is wrong about whether \S+ has a line/u, of: "its bolt, still" },
    { finds: /^P4 leaves a machine without a line at a publish/u, of: "its bolt" },
  ),
  limit(
    "the trend lacks a bolt",
    "The start of a failure is estimated from that bolt's newest few hundred runs, and `runs trend` reports the bolt as missing.",
    { finds: /^P4 an answer to run-trend is partial while all is well/u, of: "some bolt" },
  ),
  limit(
    "the trend begins with the upgrade",
    "A bolt's trend starts when the bolt is upgraded, and omits any later period in which it ran release ab8d57b0 again.",
    { finds: /^P4 an answer to run-trend is all live, and says partial/u, of: "some bolt" },
    { finds: /^P4 runs trend counts/u, of: "some bolt" },
  ),
  limit("failures are dated roughly", "The start of a failure is estimated from that bolt's newest few hundred runs", {
    finds: /^P4 runs fail\w+ (?:dates a failure|does not know when a failure began)/u,
    of: "some bolt",
  }),
  limit(
    "later questions are not answered",
    "Use an upgraded bolt to run `config explain`, to find out which machines are pending or have no policy, and to see the last check-in in `envoys show`.",
    { finds: /^P2 does not say what a machine gets/u, of: "its bolt, still" },
    { finds: /^P4 shows \S+ as unknown, and it is/u, of: "its bolt" },
    { finds: /^P4 has other numbers of pending machines in its status/u, of: "its bolt, still" },
    { finds: /^P5 counts \d+ envoys where .*, by policyState/u, of: "its bolt" },
    { finds: /^P5 shows one envoy from a copy/u, of: "its bolt" },
  ),
  limit(
    "a withdrawn change comes back",
    "A rollback now asks the affected machines to check in immediately. A publish that would reintroduce the withdrawn change is refused.",
    { finds: /^P2 publishes again what a rollback has withdrawn/u, of: "its bolt, still" },
  ),
  limit(
    "a rollback is known by its comment",
    "An ab8d57b0 bolt displays a rollback as an ordinary version. If you roll back at such a bolt, upgraded bolts recognize the rollback only by its default message, `back to version N`.",
    {
      finds: /^P2 (?:tells|does not tell) machines that version \d+ is withdrawn/u,
      of: "some bolt",
      after: /^config-rollback there/u,
    },
    { finds: /^P2 undoes version \d+, which its folder lacks/u, of: "some bolt", after: /^config-rollback there/u },
    {
      finds: /^P2 the answer to config-(?:history has a version|diff is about another version)/u,
      of: "its bolt, still",
      after: /^(?:config-rollback|roll-back|rollout-abort)/u,
    },
  ),
  limit(
    "runs stay behind",
    "An ab8d57b0 bolt hands over the runs of a departing machine, but does not fetch the runs of an arriving machine. Lists do not warn that these runs are missing.",
    { finds: /^P4 a list of runs lacks run/u, of: "some bolt", after: /^(?:reassign|drain|rebalance)/u },
    { finds: /^P4 lacks runs between those of a machine/u, of: "its bolt" },
  ),
  limit(
    "a machine that is passed on counts as arrived",
    "If you drain a bolt to an ab8d57b0 bolt, and that bolt hands a machine to a third before the machine has arrived, the first bolt may report `drained` too early.",
    { finds: /^P7 is \w+ with \d+ machines to go/u, of: "a bolt that has passed it on" },
  ),
  limit(
    "a removed machine is served",
    "If a 0.1.0 bolt was not asked, or is restored from a backup, it may still serve the removed machine. It also accepts a revoked token if the bolt that created the token has lost its record of the revocation. A standalone 0.1.0 server accepts every revoked token until it expires.",
    { finds: /^P2 serves \S+ (?:which an operator has taken out|without any news)/u, of: "its bolt" },
    { finds: /^P6 lets \S+ in with a token that was revoked/u, of: "its bolt, still" },
    {
      finds: /^P6 lists a token as open that was revoked/u,
      of: "its bolt, still",
      after: /^(?:old-image|restore|wipe|lose-disk)/u,
    },
    { finds: /^P6 refuses \S+ as taken/u, of: "its owner", after: /^(?:restore|old-image) there/u },
    { finds: /^P6 lists the envoys of a token with \S+ which is out/u, of: "a bolt that has served it" },
  ),
  limit(
    "nobody tells a restored bolt of used tokens",
    "If all other bolts run 0.1.0, a restored bolt cannot learn which tokens were used after its backup, and accepts them again.",
    {
      finds: /^P6 lets \S+ in with a token whose uses are spent/u,
      of: "all other bolts, still",
      after: /^(?:old-image|restore)/u,
    },
  ),
  limit(
    "nobody tells a restored bolt of removals",
    "While only one bolt is upgraded, no other bolt has a copy of its removal log.",
    {
      finds: /^P6 (?:lets \S+ in with a token|lists a token as open) that was revoked/u,
      of: "all other bolts, still",
      after: /^(?:old-image|restore)/u,
    },
  ),
  limit(
    "a lost revocation stays lost",
    "An upgrade does not bring back a revocation that a restore has undone while all other bolts ran 0.1.0.",
    {
      finds: /^P6 (?:lets \S+ in with a token|lists a token as open) that was revoked/u,
      of: "its bolt",
      after: /^a restore among earlier bolts/u,
    },
  ),
  limit(
    "a revocation goes with its bolt",
    "If a token was revoked while the bolt that created it was down, a 0.1.0 bolt lists and accepts the token again once the revoking bolt has left the spanner.",
    { finds: /^P6 lists a token as open that was revoked/u, of: "its bolt, still", after: /^(?:remove|leave)/u },
  ),
  limit(
    "a revocation is confirmed before it has a copy",
    "A 0.1.0 bolt confirms a revocation up to a second before the other bolts have it. They accept the token until then, and the revocation may be lost if the bolt that created the token is restored in that time.",
    {
      finds: /^P6 (?:lets \S+ in with a token|lists a token as open) that was revoked/u,
      of: "some bolt",
      after: /^a revocation that has not spread there/u,
    },
  ),
  limit(
    "a lost bolt's machines are forgotten",
    "A 0.1.0 bolt does not list the machines of a removed bolt. It also lets machines with other keys take the hostnames of machines whose bolt was removed or declared dead.",
    { finds: /^P6 gives \S+ to a second key while nobody serves the first/u, of: "its bolt" },
    { finds: /^P5 (?:has lost sight of|lists \S+ at a bolt that is gone as|does not expect)/u, of: "its bolt, still" },
    { finds: /^P10 nobody serves \S+ and no check says so/u, of: "its bolt, still" },
    { finds: /^P2 answers ENVOY_UNKNOWN for/u, of: "its bolt, still", after: /^remove/u },
  ),
  limit("a removed bolt keeps its agents", "A removed 0.1.0 server does not send its agents to the remaining bolts.", {
    finds: /^I1 \S+ is served by nobody/u,
    of: "its owner, the only bolt it knows",
    after: /^remove/u,
  }),
  limit(
    "journals and tokens go with their bolt",
    "Bolts running release ab8d57b0 do not keep this data.",
    { finds: /^P6 lists nothing of a token whose maker is gone/u, of: "some bolt" },
    { finds: /^P9 a list of entries (?:lacks an order that|says nothing of)/u, of: "some bolt" },
  ),
  limit(
    "a search knows no groups of verbs",
    "An ab8d57b0 bolt searches its journal only for the very word in `--verb`, so `--verb drain` does not find its takeovers.",
    {
      finds: /^P9 a list of entries ends without an entry of \S+ that has a related verb/u,
      of: "the bolt that it names",
    },
  ),
  limit("a machine that is ahead goes back", "The machine is reverted to the bolt's version.", {
    finds: /^P3 \S+ goes back from/u,
    of: "its bolt, still",
  }),
  limit(
    "a conflict of policies is not shown",
    "The old bolt checks `policy.accept` against the bolt that repeated the version. It also lacks the checks `policy conflict` and `policy of machines`.",
    { finds: /^P2 does not warn that version .* was displaced/u, of: "its bolt, still" },
  ),
  limit(
    "a fenced bolt's versions displace a publish",
    "Versions published by the fenced bolt may replace the newly published version.",
    { finds: /^P2 ends with version .* had replaced/u, of: "some bolt", after: /^(?:takeover|promote)/u },
    { finds: /^P3 \S+ goes back from/u, of: "some bolt", after: /^(?:takeover|promote)/u },
    { finds: /^P3 hands \S+ to \S+ which serves an older/u, of: "its bolt, still", after: /^(?:takeover|promote)/u },
  ),
  limit(
    "a machine moves to the losing version",
    "While an old bolt serves the losing version, it also accepts machines from bolts that serve the live one.",
    { finds: /^P3 hands \S+ to \S+ which serves an older/u, of: "the bolt that it names, with the losing version" },
  ),
  limit(
    "an agent that is ahead goes back",
    "Unless the agent's version number is higher than every version that the bolt knows, the agent gets the bolt's version.",
    {
      finds: /^P3 \S+ goes back from/u,
      of: "its agent",
      after: /^(?:takeover|promote|remove|old-image|restore|wipe|lose-disk|clone)/u,
    },
    {
      finds: /^P3 \S+ goes back from/u,
      of: "the bolt that gave it that version",
      after: /^(?:clone|thief|reassign|drain|rebalance)/u,
    },
  ),
  limit(
    "a conflict of policies does not end",
    "Publishing at an ab8d57b0 bolt may fail to clear the `policy conflict` warning.",
    { finds: /^P2 warns of a conflict, although/u, of: "some bolt", after: /^config-(?:publish|rollback) there/u },
  ),
  limit(
    "a removal is not in the log",
    "Until all bolts are upgraded, run removal commands on an upgraded bolt. Repeat the command if its output lists a 0.1.0 bolt as *not asked*.",
    {
      finds: /^P2 (?:serves \S+ which an operator has taken out|does not undo the removal of)/u,
      of: "some bolt",
      after: /^take-out there/u,
    },
    { finds: /^P6 refuses \S+ as taken/u, of: "a bolt that has served it", after: /^a missed removal there/u },
  ),
  limit(
    "the tokens of a removed primary are refused",
    "If you remove a primary after promoting its standby, the primary's enrollment tokens stay valid. Bolts running release ab8d57b0 refuse these tokens.",
    { finds: /^P6 refuses \S+ a good token/u, of: "its bolt, still", after: /^promote/u },
  ),
  limit("one offline machine warns", "The check `fleet` warns only when more than 5% of the machines are offline.", {
    finds: /^P10 nothing is wrong, and the check fleet says: \d+ of \d+ envoys offline/u,
    of: "its bolt, still",
  }),
  limit(
    "a member cannot join again",
    "If a bolt has lost its database and you no longer have its original invite, it can join again only through an upgraded member.",
    { finds: /^I1 \S+ is served by nobody/u, of: "some bolt", after: /^refused join: ALREADY_MEMBER/u },
    { finds: /^I8 does not count/u, of: "some bolt", after: /^refused join: ALREADY_MEMBER/u },
  ),
  limit("staged versions are undone", "A 0.1.0 agent applies the bolt's version, however old it is.", {
    finds: /^R4 \S+ goes back from version/u,
    of: "its agent",
    after: laterLevel,
  }),
  limit(
    "an abort leaves additions",
    "If an unfinished version is aborted, rolled back or replaced, whatever a 0.1.0 agent has added for it stays, even if you upgrade the agent first. Downgrading the agent's bolt does not remove these additions either.",
    {
      finds: /^P3 \S+ keeps the .* which it has left/u,
      of: "its agent, in that version",
    },
  ),
  limit(
    "a downgraded agent forgets additions",
    "An agent that you downgrade during a rollout forgets what the version has added.",
    { finds: /^P3 \S+ keeps the .* which it has left/u, of: "its agent, downgraded under a guard" },
  ),
  limit(
    "a rollout is held",
    "If a 0.1.0 bolt joins during a rollout, or a bolt is downgraded to 0.1.0 during one, the rollout is held until you upgrade that bolt or run `rollout skip`.",
    { finds: /^R2 .* stands still in wave \d+ for \S+, which runs/u, of: "some bolt", after: laterLevel },
  ),
  limit(
    "the counts of a downgraded bolt stay",
    "The status of the rollout keeps the last counts of a bolt that was downgraded.",
    {
      finds: /^P2 the status of its rollout counts/u,
      of: "some bolt",
      after: /^going back from a later level/u,
    },
  ),
  limit(
    "a failing machine moves and halts a rollout",
    "If a failing machine moves to another bolt during a rollout, or its bolt is restored from a backup, it may therefore halt the rollout.",
    {
      finds: /^R3 shows a halt .* which was failing before/u,
      of: ["its agent, in that version", "its agent, moved during rollouts"],
    },
    {
      finds: /^R3 shows a halt .* which was failing before/u,
      of: "its agent, in that version",
      after: /^(?:old-image|restore)$/u,
    },
  ),
  limit(
    "a machine keeps what its bolt cannot read",
    "The machine keeps its newer version and continues to repair drift.",
    { finds: /^P3 \S+ ends without the .* of version/u, after: laterLevel, of: "its owner, refused as older" },
  ),
  limit(
    "a machine arrives after a downgrade",
    "The same happens if a 0.1.0 bolt adopts machines that have a later version, or if machines were on their way to the bolt when you downgraded it.",
    { finds: /^P3 hands \S+ to \S+ which serves an older/u, of: "a bolt that expected it", after: laterLevel },
  ),
  limit(
    "a version of the same number is applied",
    "Within one spanner, the agent compares only version numbers, so it applies a version that was published concurrently under the same number.",
    { finds: /^R4 \S+ goes back from version (\d+) .* to version \1 /u, of: "its bolt, still", after: laterLevel },
  ),
  limit(
    "the files of unread versions are deleted",
    "A downgraded bolt deletes the files of versions that it cannot read. If no other bolt has these files, you cannot roll back to these versions.",
    {
      finds: /^P2 its history (?:has lost version|names other files)/u,
      of: "whoever had the files",
      after: laterLevel,
    },
  ),
  limit(
    "a policy cannot be read",
    "If a bolt or agent is too old to read a policy, it keeps the previous policy and switches to the new one once it is upgraded.",
    { finds: /^I17 does not serve policy/u, of: "its bolt, still", after: laterLevel },
    { finds: /^I17 has not given \S+ its newest catalog/u, of: "its agent", after: laterLevel },
    { finds: /^P2 the answer to config-publish refuses a sound policy/u, of: "its bolt, still", after: laterLevel },
    { finds: /^P2 (?:ends with (?:version|nothing)|its history)/u, of: "its bolt, still", after: laterLevel },
    { finds: /^P3 hands \S+ to \S+ which serves an older/u, of: "its bolt, still", after: laterLevel },
    { finds: /^P2 ends with another policy than/u, of: "some bolt", after: laterLevel },
    { finds: /^P3 (?:\S+ ends without the|gives \S+ another catalog)/u, of: "its agent", after: laterLevel },
    { finds: /^P2 the answer to config-diff compares with another version/u, of: "its bolt, still", after: laterLevel },
  ),
];
