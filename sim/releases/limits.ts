/** What holds only once all are upgraded, each with the sentence of the manual that says so. */
import { earlierExcuse, type Case, type EarlierExcuse } from "./earlier-excuse.ts";

const limit = (name: string, says: string, ...cases: Case[]): EarlierExcuse =>
  earlierExcuse("operating/upgrading.md", `until all are upgraded: ${name}`, says, ...cases);

const laterLevel = /^a later level/u;

export const limits: readonly EarlierExcuse[] = [
  limit("checks see less", "The check `convergence` warns of failing machines, and other checks look at more.", {
    finds: /^P10 .*, and the check .* is (?:ok|warning)$/u,
    of: "its bolt, still",
  }),
  limit(
    "a rollback is not pushed",
    "A bolt of ab8d57b0 does not push a rollback to its machines, and an agent of it finishes a run of a withdrawn version.",
    { finds: /^P2 a rollback to \S+ is not pushed as ordered/u, of: "its bolt, still" },
    { finds: /^P2 does not tell machines that version \d+ is withdrawn/u, of: "its bolt, still" },
    { finds: /^P2 \S+ carries on with a withdrawn version/u, of: "its agent" },
  ),
  limit(
    "agents are unknown in copies",
    "A bolt of ab8d57b0 neither tells nor relays the versions and last check-ins of its agents, so copies show them as `?`.",
    { finds: /^P4 (?:knows nothing of the agent of|does not say since when it misses)/u, of: "some bolt" },
  ),
  limit("facts are not shown", "It shows no facts, also of the machines of upgraded bolts.", {
    finds: /^P4 shows no facts of/u,
    of: "its bolt, still",
  }),
  limit(
    "no warning of a missing line",
    "It gives no warning of a missing line at a publish or a rename.",
    { finds: /^P4 is wrong about whether \S+ has a line/u, of: "its bolt, still" },
    { finds: /^P4 leaves a machine without a line at a publish/u, of: "its bolt" },
  ),
  limit(
    "the trend lacks a bolt",
    "Its failures are dated by its newest few hundred runs, and `runs trend` names it as missing.",
    { finds: /^P4 an answer to run-trend is partial while all is well/u, of: "some bolt" },
  ),
  limit(
    "the trend begins with the upgrade",
    "The trend of a bolt begins with its upgrade, and does not show a time that it has spent on ab8d57b0 since.",
    { finds: /^P4 an answer to run-trend is all live, and says partial/u, of: "some bolt" },
    { finds: /^P4 runs trend counts/u, of: "some bolt" },
  ),
  limit("failures are dated roughly", "Its failures are dated by its newest few hundred runs", {
    finds: /^P4 runs fail\w+ (?:dates a failure|does not know when a failure began)/u,
    of: "some bolt",
  }),
  limit(
    "later questions are not answered",
    "Ask an upgraded bolt for `config explain`, for which machines are pending or have no policy, and for the last check-in in `envoys show`.",
    { finds: /^P2 does not say what a machine gets/u, of: "its bolt, still" },
    { finds: /^P4 shows \S+ as unknown, and it is/u, of: "its bolt" },
    { finds: /^P4 has other numbers of pending machines in its status/u, of: "its bolt, still" },
    { finds: /^P5 counts \d+ envoys where .*, by policyState/u, of: "its bolt" },
    { finds: /^P5 shows one envoy from a copy/u, of: "its bolt" },
  ),
  limit(
    "a withdrawn change comes back",
    "A rollback pushes to the machines that it changes, and a publish that would bring the withdrawn change back is refused.",
    { finds: /^P2 publishes again what a rollback has withdrawn/u, of: "its bolt, still" },
  ),
  limit(
    "a rollback is known by its comment",
    "A bolt of ab8d57b0 shows a rollback as any other version, and upgraded bolts know one that was made there only by its usual message, `back to version N`.",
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
    "A bolt of ab8d57b0 gives the runs of a machine that leaves it, but fetches none, and no list says that they are missing.",
    { finds: /^P4 a list of runs lacks run/u, of: "some bolt", after: /^(?:reassign|drain|rebalance)/u },
    { finds: /^P4 lacks runs between those of a machine/u, of: "its bolt" },
  ),
  limit(
    "a removed machine is served",
    "A bolt of 0.1.0 that was not asked, or is restored, may serve the machine, and accepts a token whose revocation its maker has forgotten.",
    { finds: /^P2 serves \S+ (?:which an operator has taken out|without any news)/u, of: "its bolt" },
    { finds: /^P6 lets \S+ in with a token that was revoked/u, of: "its bolt, still" },
    {
      finds: /^P6 lists a token as open that was revoked/u,
      of: "its bolt, still",
      after: /^(?:old-image|restore|wipe|lose-disk)/u,
    },
    { finds: /^P6 lists the envoys of a token with \S+ which is out/u, of: "its owner" },
  ),
  limit(
    "a lost bolt's machines are forgotten",
    "A bolt of 0.1.0 lists no machines of a removed bolt, and gives their hostnames, and those of a fenced bolt, to other keys.",
    { finds: /^P6 gives \S+ to a second key while nobody serves the first/u, of: "its bolt" },
    { finds: /^P5 (?:has lost sight of|lists \S+ at a bolt that is gone as|does not expect)/u, of: "its bolt, still" },
    { finds: /^P10 nobody serves \S+ and no check says so/u, of: "its bolt, still" },
  ),
  limit(
    "journals and tokens go with their bolt",
    "Bolts of ab8d57b0 keep none of it.",
    { finds: /^P6 lists nothing of a token whose maker is gone/u, of: "some bolt" },
    { finds: /^P9 a list of entries (?:lacks an order that|says nothing of)/u, of: "some bolt" },
  ),
  limit("a machine that is ahead goes back", "It takes the machine back to its own version.", {
    finds: /^P3 \S+ goes back from/u,
    of: "its bolt, still",
  }),
  limit(
    "a conflict of policies is not shown",
    "It applies `policy.accept` to the bolt that wrote the repetition, and has neither check.",
    { finds: /^P2 does not warn that version .* was displaced/u, of: "its bolt, still" },
  ),
  limit(
    "a fenced bolt's versions displace a publish",
    "The fenced bolt's versions may displace that publish.",
    { finds: /^P2 ends with version .* had replaced/u, of: "some bolt", after: /^(?:takeover|promote)/u },
    { finds: /^P3 \S+ goes back from/u, of: "some bolt", after: /^(?:takeover|promote)/u },
  ),
  limit(
    "an agent that is ahead goes back",
    "If its number is not above all that the bolt knows, it gets the bolt's version.",
    {
      finds: /^P3 \S+ goes back from/u,
      of: "its agent",
      after: /^(?:takeover|promote|remove|old-image|restore|wipe|lose-disk)/u,
    },
  ),
  limit(
    "a conflict of policies does not end",
    "A publish at a bolt of ab8d57b0 may not end the warning `policy conflict`.",
    { finds: /^P2 warns of a conflict, although/u, of: "some bolt", after: /^config-(?:publish|rollback) there/u },
  ),
  limit(
    "a removal is not in the log",
    "Until all are upgraded, give removals at an upgraded bolt, and repeat one whose answer names a bolt of 0.1.0 as *not asked*.",
    {
      finds: /^P2 (?:serves \S+ which an operator has taken out|does not undo the removal of)/u,
      of: "some bolt",
      after: /^take-out there/u,
    },
  ),
  limit(
    "the tokens of a removed primary are refused",
    "The enrollment tokens of a primary that is removed after a promotion stay good. Bolts of ab8d57b0 refuse them.",
    { finds: /^P6 refuses \S+ a good token/u, of: "its bolt, still", after: /^promote/u },
  ),
  limit("one offline machine warns", "The check `fleet` warns only when more than 5% of the machines are offline.", {
    finds: /^P10 nothing is wrong, and the check fleet says: \d+ of \d+ envoys offline/u,
    of: "its bolt, still",
  }),
  limit(
    "a member cannot join again",
    "A bolt that has lost its database can join again without its first invite only through an upgraded member.",
    { finds: /^I1 \S+ is served by nobody/u, of: "some bolt", after: /^refused join: ALREADY_MEMBER/u },
    { finds: /^I8 does not count/u, of: "some bolt", after: /^refused join: ALREADY_MEMBER/u },
  ),
  limit("staged versions are undone", "An agent of 0.1.0 takes that version, however old it is.", {
    finds: /^R4 \S+ goes back from version/u,
    of: "its agent",
    after: laterLevel,
  }),
  limit(
    "a rollout is held",
    "One that joins or goes back during a rollout holds it, until you upgrade it or order `rollout skip`.",
    { finds: /^R2 .* stands still in wave \d+ for \S+, which runs/u, of: "some bolt", after: laterLevel },
  ),
  limit(
    "a policy cannot be read",
    "A bolt or agent that cannot read a policy keeps the one before, and follows once it is upgraded.",
    { finds: /^I17 does not serve policy/u, of: "its bolt, still", after: laterLevel },
    { finds: /^I17 has not given \S+ its newest catalog/u, of: "its agent", after: laterLevel },
    { finds: /^P2 the answer to config-publish refuses a sound policy/u, of: "its bolt, still", after: laterLevel },
    { finds: /^P2 (?:ends with (?:version|nothing)|its history)/u, of: "its bolt, still", after: laterLevel },
    { finds: /^P2 ends with another policy than/u, of: "some bolt", after: laterLevel },
    { finds: /^P3 (?:\S+ ends without the|gives \S+ another catalog)/u, of: "its agent", after: laterLevel },
  ),
];
